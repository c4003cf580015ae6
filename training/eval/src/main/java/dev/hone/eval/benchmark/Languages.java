package dev.hone.eval.benchmark;

import module java.base;
import com.cybozu.labs.langdetect.Detector;
import com.cybozu.labs.langdetect.DetectorFactory;
import com.cybozu.labs.langdetect.LangDetectException;
import dev.hone.config.io.JarFiles;

/** Detects the language of a text. Short texts are often misclassified. */
final class Languages {
    private static final List<String> CODES = List
            .of(("af ar bg bn cs da de el en es et fa fi fr gu he hi hr hu id it ja"
                    + " kn ko lt lv mk ml mr ne nl no pa pl pt ro ru sk sl so sq sv sw ta te th tl tr uk ur vi zh-cn zh-tw")
                    .split(" "));

    static {
        try {
            DetectorFactory.loadProfile(
                    CODES.stream().map(code -> JarFiles.text(DetectorFactory.class, "/profiles/" + code)).toList());
            DetectorFactory.setSeed(0);
        } catch (UncheckedIOException | LangDetectException broken) {
            throw new IllegalStateException("the language profiles cannot be read", broken);
        }
    }

    private Languages() {}

    /**
     * Returns the code of the most probable language, such as {@code en} or {@code zh-cn}; empty for a text without
     * letters.
     */
    static Optional<String> guess(String text) {
        try {
            Detector detector = DetectorFactory.create();
            detector.append(text);
            return Optional.of(detector.detect());
        } catch (LangDetectException noLetters) {
            return Optional.empty();
        }
    }
}
