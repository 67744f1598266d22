import java.util.Map;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;

/** Replaces a JAAS file. Clients before 0.10.2 have no setting for the user and the password. */
final class PlainLogin {
  static void install(String user, String password) {
    AppConfigurationEntry entry = new AppConfigurationEntry("org.apache.kafka.common.security.plain.PlainLoginModule",
        LoginModuleControlFlag.REQUIRED, Map.of("username", user, "password", password));
    Configuration.setConfiguration(new Configuration() {
      @Override
      public AppConfigurationEntry[] getAppConfigurationEntry(String name) {
        return new AppConfigurationEntry[] {entry};
      }
    });
  }
}
