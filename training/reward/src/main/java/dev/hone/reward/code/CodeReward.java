package dev.hone.reward.code;

import module java.base;
import dev.hone.reward.BatchReward;
import dev.hone.reward.References;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;

/** Scores the programs in completions. Several programs run at the same time. */
final class CodeReward implements BatchReward, AutoCloseable {
    private final CodeRunner runner;
    private final String frame;
    private final int parallel;
    private final Check check;

    /** Scores the program of a completion. */
    interface Check {
        Score score(CodeReward reward, RewardInput input);
    }

    /**
     * @param frame text around the code, see {@link #framed}; empty = the code alone
     * @param parallel programs at the same time
     */
    CodeReward(CodeSettings settings, String frame, int parallel, Check check) {
        this.runner = new CodeRunner(settings);
        this.frame = frame;
        this.parallel = parallel;
        this.check = check;
    }

    /** Every program has its own limits. */
    @Override public Calling calling() { return Calling.UNLIMITED; }

    @Override public List<Score> scoreAll(List<RewardInput> inputs) {
        try (ExecutorService threads = Executors.newFixedThreadPool(Math.clamp(inputs.size(), 1, parallel),
                Thread.ofPlatform().daemon().name("programs ", 0).factory())) {
            List<Future<Score>> scores = inputs.stream().map(input -> threads.submit(() -> one(input))).toList();
            try {
                List<Score> all = new ArrayList<>();
                for (Future<Score> score : scores) { all.add(score.get()); }
                return all;
            } catch (InterruptedException e) {
                threads.shutdownNow();
                Thread.currentThread().interrupt();
                throw new CancellationException("interrupted while programs run");
            } catch (ExecutionException e) {
                threads.shutdownNow();
                throw new IllegalStateException("a program could not be scored", e.getCause());
            }
        }
    }

    private Score one(RewardInput input) {
        try {
            return check.score(this, input);
        } catch (UnavailableException | IllegalArgumentException e) {
            return Score.unusable(String.valueOf(e.getMessage()));
        }
    }

    /**
     * The answer's code in the frame; empty if it has no code.
     *
     * @param tests that call the code; can be empty
     */
    private Optional<String> source(RewardInput input, String tests) {
        return Optional.of(runner.codeIn(input.answer(), tests)).filter(code -> !code.isBlank())
                .map(code -> framed(code, input));
    }

    /** Replaces {@code {code}}, {@code {prompt}} and {@code {COLUMN}} in the frame. */
    private String framed(String code, RewardInput input) {
        if (frame.isEmpty()) { return CodeBlock.unindented(code); }
        Map<String, String> values = new HashMap<>(input.facts());
        values.put("prompt", input.prompt());
        values.put("code", code);
        return Language.replaced(frame, values);
    }

    /** 1 or 0 for a program without tests. */
    Score compiled(RewardInput input) { return Score.of(source(input, "").filter(runner::compiles).isPresent()); }

    Score ran(RewardInput input) {
        return Score.of(source(input, "").filter(source -> runner.run(source, "").succeeded()).isPresent());
    }

    /** The share of passed tests, or 1 only for all. After a test that exceeds a limit the others have failed. */
    Score tested(RewardInput input, String fact, boolean all) {
        Optional<String> column = References.text(input, fact);
        if (column.isEmpty()) { return References.missing(fact); }
        TestCases cases = TestCases.of(column.get(), References.text(input, "entry_point"));
        cases.checks().forEach(test -> runner.requireFailure("", List.of(test)));
        if (!frame.isEmpty() && !cases.checks().isEmpty()) { runner.requireFailure(framed("", input), cases.checks()); }
        return source(input, String.join("\n", cases.checks())).map(source -> passed(source, cases))
                .map(passed -> all ? Score.of(passed == cases.size()) : Score.of((double) passed / cases.size()))
                .orElse(Score.of(0));
    }

    private int passed(String source, TestCases cases) {
        int passed = 0;
        if (!cases.runs().isEmpty()) {
            List<ProgramResult> results = runner.run(source, cases.runs().stream().map(TestCases.Run::input).toList());
            for (int i = 0; i < results.size(); i++) {
                passed += results.get(i).succeeded() && cases.runs().get(i).accepts(results.get(i).output()) ? 1 : 0;
            }
        }
        for (String statements : cases.checks()) {
            ProgramResult result = runner.test(source, statements);
            passed += result.succeeded() ? 1 : 0;
            if (result.end() != ProgramResult.End.EXITED) { break; }
        }
        return passed;
    }

    @Override public void close() { runner.close(); }
}
