import dev.hone.runtime.ModelLoader;
import dev.hone.tensor.ComputeDType;
import java.io.IOException;
import java.nio.file.Path;

/** The {@link Side} of hone-runtime. */
final class RuntimeSide {
    private RuntimeSide() {}

    public static void main(String[] args) throws IOException {
        try (var classifier = ModelLoader.of(Path.of(args[0])).dtype(ComputeDType.FP32).classifier()) {
            Side.run(args, texts -> classifier.predict(texts), each -> Side.line(each.answer(), each.declined(), each.probabilities()));
        }
    }
}
