package dev.hone.train.run;

import module java.base;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.loop.StepCallback;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.ProtectionSettings;
import dev.hone.train.verdict.CollapseMonitor;

/**
 * Ends a run whose policy has collapsed, and restores its last healthy weights. All ranks make the same calls.
 *
 * @param monitor only the first rank has one
 */
record CollapseStop(Optional<CollapseMonitor> monitor, RunHost host) implements StepCallback {
    private static final String KEY = "collapse";

    static boolean isOn(JobSettings settings) {
        return settings.find(ProtectionSettings.class).filter(ProtectionSettings::stopOnCollapse).isPresent();
    }

    @Override public boolean endsRun() {
        return host.ranks().sum(monitor.filter(CollapseMonitor::hasCollapsed).isPresent() ? 1 : 0)[0] > 0;
    }

    /** After a collapse, replaces the weights in memory. Returns the step of the restored ones. */
    OptionalLong restore(PreparedRun run) {
        if (!endsRun()) { return OptionalLong.empty(); }
        long step = (long) host.ranks().sum(monitor.map(CollapseMonitor::healthyStep).orElse(0L))[0];
        if (step < 0) { return OptionalLong.empty(); } // the monitor has reported that it could not save
        if (host.isFirst() || run.shards().split()) {
            boolean merged = run.policy().adapter().isPresent() && run.settings().adapter().mergeAdapter();
            run.checkpointing()
                    .restoreWeights(
                            host.folder().root().resolve(RunFolder.HEALTHY + (merged ? RunFolder.ADAPTER : "")));
        }
        run.shards().meet();
        return OptionalLong.of(step);
    }

    @Override public StateDict stateDict() {
        return monitor.map(each -> StateDict.NONE.with(KEY, each.stateDict())).orElse(StateDict.NONE);
    }

    @Override
    public void loadStateDict(StateDict state) { monitor.ifPresent(each -> each.loadStateDict(state.part(KEY))); }
}
