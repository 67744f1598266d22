// For each line of its input, tries to lock the file with the class that Apache Kafka uses for its log folders, and prints the result.

import java.io.BufferedReader;
import java.io.File;
import java.io.InputStreamReader;
import org.apache.kafka.server.util.FileLock;

public class KafkaLock {
  private static FileLock lock;

  public static void main(String[] args) throws Exception {
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    while (input.readLine() != null) {
      lock = new FileLock(new File(args[0]));
      boolean isLocked = lock.tryLock();
      if (!isLocked) lock.unlockAndClose();
      System.out.println(isLocked);
    }
  }
}
