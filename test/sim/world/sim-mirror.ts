/**
 * Loads the code of mirrors before a simulation starts. A broker imports that code late, and a simulation does not wait for files. Other
 * simulations do not import this file, and so do not load the mirror.
 */
import '../../../broker/features/mirror/running-mirrors.ts';
