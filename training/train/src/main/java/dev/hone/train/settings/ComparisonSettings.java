package dev.hone.train.settings;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.model.hub.WeightFormat;

/** Settings for evaluating the completions of one or two models. */
@SettingGroup("Evaluation")
public record ComparisonSettings(
        @Setting(names = Setting.Names.MODEL, doc = "Folder of a second model that answers the same prompts,"
                + " such as the model before training.")
        Optional<Path> before,
        @Setting(required = true, doc = "Folder for evaluation.json and answers.jsonl.")
        Path out,
        @Setting(value = "256", min = 1, aliases = {
                "max_new_tokens",
                "response_length"}, doc = "Maximum tokens per completion.")
        int maxCompletionLength,
        @Setting(value = "0", min = 0, doc = "Sampling temperature; 0 = always the most probable token.")
        double temperature,
        @Setting(value = "0", min = 0, doc = "Maximum number of prompts, from the first one; 0 = all.")
        int maxSamples,
        @Setting(value = "42", doc = "Seed of the sampling, the same for both models.")
        long seed,
        @Setting(value = "auto", doc = "Format of the weights of both models: none, nf4, int8 or stored. auto = as in"
                + " training for a QLoRA adapter, stored for a GGUF file.")
        WeightFormat quantisation) {
    /** Questions that the model answers at each evaluation during training. */
    @SettingGroup("Questions during training")
    public record Questions(
            @Setting(names = Setting.Names.DATASET, needs = "eval_strategy other than no", doc = "Questions with"
                    + " expected answers for each evaluation. metric_for_best_model can name their scores, such as"
                    + " eval_exact_match.")
            List<String> evalQuestions,
            @Setting(doc = "Checks of these answers, as in reward of hone evaluate. Default: exact_match, without"
                    + " eval_metrics and a judge.")
            List<String> evalReward,
            @Setting(doc = "Text metrics of these answers, as in metrics of hone evaluate, such as bleu or rouge_l.")
            List<String> evalMetrics,
            @Setting(value = "256", min = 1, needs = "eval_questions", doc = "Maximum tokens per answer.")
            int evalMaxCompletionLength,
            @Setting(names = Setting.Names.MODEL, others = "eval_judge_url", doc = "Chat model that compares these"
                    + " answers with those before training: judge(url=…), a URL, or a folder. The metric is"
                    + " eval_win_rate.")
            Optional<Path> evalJudge,
            @Setting(doc = "Alias of url in eval_judge.")
            String evalJudgeUrl,
            @Setting(needs = "eval_judge_url", doc = "Alias of model in eval_judge.")
            String evalJudgeName,
            @Setting(needs = "eval_judge_url", doc = "Alias of token_env in eval_judge.")
            String evalJudgeTokenEnv) {
        public Questions {
            evalQuestions = List.copyOf(evalQuestions);
            evalReward = List.copyOf(evalReward);
            evalMetrics = List.copyOf(evalMetrics);
            new Checks().require(!evalQuestions.isEmpty() || evalReward.isEmpty(), "eval_reward", evalReward,
                    "no value without eval_questions", "Set eval_questions to a file with questions.")
                    .require(!evalQuestions.isEmpty() || evalMetrics.isEmpty(), "eval_metrics", evalMetrics,
                            "no value without eval_questions", "Set eval_questions to a file with questions.")
                    .require(!evalQuestions.isEmpty() || evalJudge.isEmpty() && evalJudgeUrl.isEmpty(),
                            "eval_questions",
                            "nothing", "a file with questions", "The judge compares the answers to these questions.")
                    .done();
        }
    }
}
