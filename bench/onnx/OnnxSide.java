import dev.hone.onnx.OnnxClassifier;
import java.io.IOException;
import java.nio.file.Path;

/** The {@link Side} of hone-onnx. */
final class OnnxSide {
    private OnnxSide() {}

    public static void main(String[] args) throws IOException {
        try (var classifier = OnnxClassifier.open(Path.of(args[0]), Integer.getInteger("hone.threads", 0))) {
            Side.run(args, texts -> classifier.predict(texts), each -> Side.line(each.answer(), each.declined(), each.probabilities()));
        }
    }
}
