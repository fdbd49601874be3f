import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.StringTokenizer;
import tlc2.value.impl.*;
import util.UniqueString;

/** The operators of spec/Lines.tla. This TLC reads no JSON; `encode` in values.ts writes the lines. */
public class Lines {
  private static final BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
  private static volatile int count = 0;
  private static Value last;

  static {
    Runtime.getRuntime().addShutdownHook(new Thread(() -> System.out.println("lines read: " + count)));
  }

  public static Value Line(Value number) throws IOException {
    int wanted = ((IntValue) number).val;
    // After an error TLC walks the behaviour again, but the earlier lines are gone.
    if (wanted < count) System.exit(1);
    if (wanted > count) {
      String line = input.readLine();
      if (line == null) System.exit(0);
      last = parse(new StringTokenizer(line));
      last.deepNormalize();
      count += 1;
    }
    return last;
  }

  public static Value Tell(Value value) {
    System.out.println("told: " + value);
    return new BoolValue(true);
  }

  private static Value parse(StringTokenizer words) {
    String word = words.nextToken();
    char kind = word.charAt(0);
    if (kind == '"') return new StringValue(word.substring(1));
    int number = Integer.parseInt(word.substring(1));
    if (kind == '#') return IntValue.gen(number);
    if (kind == '?') return new BoolValue(number == 1);
    UniqueString[] names = new UniqueString[number];
    Value[] values = new Value[number];
    for (int at = 0; at < number; at++) {
      if (kind == '[') names[at] = UniqueString.uniqueStringOf(words.nextToken());
      values[at] = parse(words);
    }
    if (kind == '[') return new RecordValue(names, values, false);
    return kind == '{' ? new SetEnumValue(values, false) : new TupleValue(values);
  }
}
