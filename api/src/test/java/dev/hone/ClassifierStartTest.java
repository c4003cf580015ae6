package dev.hone;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.testkit.ChildJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A JSON mapper would add a tenth to the processor time before the first answer. */
@Tag("slow")
class ClassifierStartTest {
    @Test
    void theFirstAnswerNeedsNoJsonMapper(@TempDir Path folder) throws Exception {
        Path table = Files.writeString(folder.resolve("rows.csv"),
                "text,label\n" + "paid,billing\nlost parcel,ship\n".repeat(8));
        Trained run = Tiny.steps(1, Hone.rewardBins(Tiny.MODEL), folder.resolve("run")).data(table).run();
        ChildJvm.Result result = ChildJvm.run(new ProcessBuilder(ChildJvm.command(Program.class, "-verbose:class")),
                run.model().toString());
        assertThat(result.exitCode()).as(result.errors()).isZero();
        assertThat(result.output().lines()).anyMatch(line -> line.contains(".JsonNode source"))
                .noneMatch(line -> line.contains(".DeserializerCache source"));
    }

    static final class Program {
        private Program() {}

        public static void main(String[] args) {
            try (Classifier classifier = Hone.classifier(args[0])) {
                classifier.answer("paid");
            }
        }
    }
}
