package dev.hone.eval.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.testkit.Shared;
import dev.hone.testkit.UsedJson;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class IfEvalTest {
    private static final JsonMapper JSON = new JsonMapper();

    @Test
    void verdictsOfTheHarness() {
        Optional<Path> file = Shared.path("golden/evaluation/ifeval.json");
        assumeTrue(file.isPresent(), "no sample files");
        UsedJson golden = UsedJson.read(file.orElseThrow());
        for (UsedJson each : golden.get("checks")) {
            IfEval.Verdict found = IfEval.check(each.get("instruction_id").stringValue(), each.get("kwargs").json(),
                    each.get("answer").stringValue());
            assertThat(found).as("%s", each.json())
                    .isEqualTo(new IfEval.Verdict(each.get("strict").booleanValue(), each.get("loose").booleanValue()));
        }
        List<IfEval.Verdict> all = new ArrayList<>();
        List<IfEval.Verdict> prompts = new ArrayList<>();
        for (UsedJson each : golden.get("rows")) {
            List<IfEval.Verdict> verdicts = WrittenAnswers.verdicts(each.get("row").json(),
                    each.get("answer").stringValue());
            IfEval.Verdict prompt = new IfEval.Verdict(verdicts.stream().allMatch(IfEval.Verdict::strict),
                    verdicts.stream().allMatch(IfEval.Verdict::loose));
            assertThat(prompt).isEqualTo(new IfEval.Verdict(each.get("prompt_level_strict_acc").booleanValue(),
                    each.get("prompt_level_loose_acc").booleanValue()));
            for (int i = 0; i < verdicts.size(); i++) {
                assertThat(verdicts.get(i))
                        .isEqualTo(new IfEval.Verdict(each.get("inst_level_strict_acc").get(i).booleanValue(),
                                each.get("inst_level_loose_acc").get(i).booleanValue()));
            }
            all.addAll(verdicts);
            prompts.add(prompt);
        }
        share(prompts, golden.get("results"), "prompt");
        share(all, golden.get("results"), "inst");
        golden.requireUsed(Map.of("\\.versions\\..*", "of the reference libraries"));
    }

    private static void share(List<IfEval.Verdict> verdicts, UsedJson results, String level) {
        double count = verdicts.size();
        assertThat(verdicts.stream().filter(IfEval.Verdict::strict).count() / count)
                .isEqualTo(results.get(level + "_level_strict_acc").doubleValue());
        assertThat(verdicts.stream().filter(IfEval.Verdict::loose).count() / count)
                .isEqualTo(results.get(level + "_level_loose_acc").doubleValue());
    }

    @Test
    void looseChecksPassOverGreetings() {
        assertThat(IfEval.check("startend:quotation", JSON.createObjectNode(), "Sure:\n\"Gulls.\""))
                .isEqualTo(new IfEval.Verdict(false, true));
        assertThat(IfEval.check("punctuation:no_comma", JSON.createObjectNode(), " ").loose()).isFalse();
    }

    @Test
    void otherCharactersCountLikeLetters() {
        var arguments = JSON.readTree("{\"letter\": \"#\", \"let_frequency\": 2, \"let_relation\": \"at least\"}");
        assertThat(IfEval.check("keywords:letter_frequency", arguments, "#sea #boat").strict()).isTrue();
        assertThat(IfEval.check("keywords:letter_frequency", arguments, "#sea boat").strict()).isFalse();
    }

    @Test
    void missingArgumentsAreNamed() {
        assertThatThrownBy(() -> IfEval.check("keywords:existence", JSON.readTree("{\"keywords\": null}"), "x"))
                .hasMessage("the instruction keywords:existence has no keywords");
        assertThatThrownBy(() -> IfEval.check("keywords:letter_frequency", JSON.readTree("{\"letter\": \"ab\"}"), "x"))
                .hasMessageContaining("expected a single character");
        assertThatThrownBy(() -> IfEval.check("a:b", JSON.createObjectNode(), "x")).hasMessageContaining("a:b");
    }
}
