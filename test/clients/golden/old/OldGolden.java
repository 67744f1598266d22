import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Random;
import org.apache.kafka.common.protocol.Message;

/**
 * Prints vectors of old versions with the message classes of Kafka 3.9, in the format of Golden.java. Each argument is the name of a
 * message and the first version that Kafka 4 has, such as FetchRequest:4.
 */
public final class OldGolden {
    private static final int PER_VERSION = 12;

    private OldGolden() {}

    public static void main(String[] arguments) throws Exception {
        PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        for (String argument : arguments) {
            String name = argument.split(":")[0];
            short end = Short.parseShort(argument.split(":")[1]);
            Class<?> type = Class.forName("org.apache.kafka.common.message." + name + "Data");
            RandomMessage random = new RandomMessage(new Random(name.hashCode()));
            for (short version = Messages.lowest(type); version < end; version++) {
                for (int count = 0; count < PER_VERSION; count++) {
                    Message message = Messages.create(type);
                    random.fill(message, Messages.schema(type, version), 0);
                    ObjectNode vector = JsonNodeFactory.instance.objectNode().put("n", name).put("v", version);
                    vector.put("b", Base64.getEncoder().encodeToString(Messages.bytes(message, version)));
                    vector.set("j", Messages.json(message, version));
                    out.println(vector);
                }
            }
        }
    }
}
