package dev.hone.train.offline;

import module java.base;
import dev.hone.model.backbone.Backbone;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.Model;
import dev.hone.model.head.PrefixSharing;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Shape;
import dev.hone.text.encode.DataReport;
import dev.hone.text.encode.Example;
import dev.hone.train.data.RowGroups;
import dev.hone.train.data.SampleOrder;
import dev.hone.train.data.TrainingData;
import dev.hone.train.loop.Recipe;
import dev.hone.train.loop.Subject;
import dev.hone.train.loop.TrainingRows;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.LabelledSettings;

/** Base class of recipes that read their rows from files. */
public abstract class OfflineRecipe<M extends Model> implements Recipe<M> {
    protected final JobSettings settings;
    protected final TrainingData data;

    protected OfflineRecipe(JobSettings settings, TrainingData data) {
        this.settings = settings;
        this.data = data;
    }

    static TrainingData labelled(JobSettings settings, DataKind kind, SampleOrder.Reads reads) {
        return TrainingData.load(kind, settings.text(), settings.data(), settings.own(LabelledSettings.class),
                reads);
    }

    @Override public Reading reading() {
        String groupBy = settings.run().groupBy();
        DataReport report = data.report().withUsed(groupBy.isEmpty() ? RowGroups.COLUMN : groupBy);
        return new Reading(data.tokenizer(), data.template(), data.describe(report.mapping()), report.warnings(),
                report.mapping().schema().shape() == Shape.TEXT);
    }

    @Override public boolean hasImages() { return data.hasImages(); }

    @Override public int heldOut() { return data.heldOut().size(); }

    /**
     * The training and held-out rows. With packing, each training row contains several examples.
     *
     * @param change converts examples to the form that the objective reads; packed rows are not converted
     */
    protected final TrainingRows rows(UnaryOperator<List<Example>> change) { return rows(data.heldOut(), change); }

    final TrainingRows rows(List<Example> evaluated, UnaryOperator<List<Example>> change) {
        List<Example> held = evaluated.isEmpty() ? evaluated : change.apply(evaluated);
        if (settings.data().packing()) {
            List<Example> bins = data.units(settings.data());
            return new TrainingRows(settings, bins, SampleOrder.of(bins.size()), held, PrefixSharing.NONE);
        }
        return new TrainingRows(settings, change.apply(data.training().examples()), data.order(), held,
                PrefixSharing.NONE);
    }

    /**
     * Whether completions share the forward pass of their prompt. They cannot if each sequence draws separate noise.
     */
    final boolean sharesPrompt(boolean possible) { return possible && settings.training().neftuneNoiseAlpha() == 0; }

    /** How different rows share their common beginning. */
    final PrefixSharing sharing(Backbone model) {
        return sharesPrompt(true) ? PrefixSharing.training(model) : PrefixSharing.NONE;
    }

    /** The policy with its rows, for the verdict. */
    protected final Subject subject(Decoder policy) {
        return new Subject.Policy(policy, LogitsProcessor.NONE, data);
    }
}
