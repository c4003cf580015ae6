import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** The measurements of compare.py with each library. The arguments are a model, a file of texts, and the number of timed texts. */
final class Side {
    private Side() {}

    /** Prints the first answer. Then prints all results, or texts per second for single calls and for one batch. */
    static <P> void run(String[] args, Function<List<String>, List<P>> predict, Function<P, String> line) throws IOException {
        List<String> texts = List.of(Files.readString(Path.of(args[1])).split("\0"));
        System.out.println(line.apply(predict.apply(texts.subList(0, 1)).get(0)));
        List<String> timed = texts.subList(0, Math.min(texts.size(), Integer.parseInt(args[2])));
        if (timed.isEmpty()) {
            predict.apply(texts).stream().map(line).forEach(System.out::println);
            return;
        }
        for (int pass = 0; pass < 2; pass++) { // the first pass warms up
            long start = System.nanoTime();
            timed.forEach(text -> predict.apply(List.of(text)));
            long middle = System.nanoTime();
            predict.apply(timed);
            System.out.println(1e9 * timed.size() / (middle - start) + "\t" + 1e9 * timed.size() / (System.nanoTime() - middle));
        }
    }

    static String line(String answer, boolean declined, Map<String, Double> probabilities) {
        return answer + "\t" + declined + "\t" + new TreeMap<>(probabilities).values();
    }
}
