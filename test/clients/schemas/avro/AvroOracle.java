// Answers questions about Avro schemas with Java's library. Each line of the input is a case, and each line of the output its answer.
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;

public class AvroOracle {
  public static void main(String[] args) throws Exception {
    ObjectMapper mapper = new ObjectMapper();
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    PrintStream output = new PrintStream(System.out, false, StandardCharsets.UTF_8);
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      JsonNode question = mapper.readTree(line);
      ObjectNode answer = mapper.createObjectNode();
      JsonNode references = question.get("references");
      Schema old = describe(question.get("old").asText(), references, answer.putObject("old"));
      Schema proposed = describe(question.get("proposed").asText(), references, answer.putObject("proposed"));
      if (old != null && proposed != null) {
        compare(proposed, old, answer.putArray("backward"));
        compare(old, proposed, answer.putArray("forward"));
      }
      output.println(mapper.writeValueAsString(answer));
    }
    output.flush();
  }

  /** A registry checks names and defaults only for a new schema. Returns null if even a stored schema is refused. */
  static Schema describe(String text, JsonNode references, ObjectNode answer) {
    try {
      parse(text, references, true, new ArrayList<>());
    } catch (RuntimeException error) {
      answer.put("defect", error.toString());
    }
    List<Schema> referenced = new ArrayList<>();
    try {
      Schema schema = parse(text, references, false, referenced);
      answer.put("canonical", schema.toString(referenced, false));
      answer.put("resolved", schema.toString());
      return schema;
    } catch (RuntimeException error) {
      answer.put("refusal", error.toString());
      return null;
    }
  }

  static Schema parse(String text, JsonNode references, boolean isNew, List<Schema> referenced) {
    Schema.Parser parser = new Schema.Parser(isNew ? NameValidator.STRICT_VALIDATOR : NameValidator.NO_VALIDATION);
    parser.setValidateDefaults(isNew);
    for (JsonNode reference : references) referenced.add(parser.parse(reference.get("text").asText()));
    return parser.parse(text);
  }

  static void compare(Schema reader, Schema writer, ArrayNode rules) {
    try {
      for (var reason : SchemaCompatibility.checkReaderWriterCompatibility(reader, writer).getResult().getIncompatibilities())
        rules.add(reason.getType().name());
    } catch (AvroRuntimeException error) {
      if (!error.getMessage().contains("matches multiple fields")) throw error;
      rules.add("AMBIGUOUS_FIELD_ALIAS");
    }
  }
}
