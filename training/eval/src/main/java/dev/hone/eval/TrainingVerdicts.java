package dev.hone.eval;

import dev.hone.eval.verdict.VerdictRules;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.verdict.VerdictJudge;

/** Gives training runs their verdict. */
public final class TrainingVerdicts implements VerdictJudge {
    @Override public RunVerdict judge(Evidence evidence) { return VerdictRules.ofRun(evidence); }

    @Override public RuntimeException refusal(String message) { return new GateException(message); }
}
