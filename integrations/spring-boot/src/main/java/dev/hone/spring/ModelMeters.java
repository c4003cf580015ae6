package dev.hone.spring;

import module java.base;
import dev.hone.rollout.RequestEvents;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.runtime.LocalClassifier;
import dev.hone.runtime.ModelSplit;
import dev.hone.runtime.ModelVersion;
import dev.hone.runtime.Recorder;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;

/** The meters of all models. Their tags are names of models, versions and constants, never texts of requests. */
record ModelMeters(OpenModels open, Optional<Recorder> recorder) implements MeterBinder {
    private static final List<String> RATINGS = List.of("bad", "neutral", "good");

    @Override public void bindTo(MeterRegistry registry) {
        for (ModelSplit.Side<LocalClassifier> side : OpenModels.sides(open.classifiers())) {
            time(tags(side.version()), "classifier", side.model().events(), registry);
            FunctionCounter.builder("hone.declined", side.model(), LocalClassifier::declined).tags(tags(side.version()))
                    .description("Texts whose confidence was below the classifier's threshold").register(registry);
        }
        for (ModelSplit.Side<LocalModel> side : OpenModels.sides(open.models())) {
            LocalModel model = side.model();
            Tags tags = tags(side.version());
            time(tags, "language", model.events(), registry);
            Counter read = tokens(tags, "prompt", registry);
            Counter written = tokens(tags, "reply", registry);
            model.events().add(ended -> {
                read.increment(ended.promptTokens());
                written.increment(ended.replyTokens());
            });
            Gauge.builder("hone.requests.waiting", model, each -> each.load().waiting()).tags(tags)
                    .description("Requests in the queue").register(registry);
            Gauge.builder("hone.requests.running", model, each -> each.load().running()).tags(tags)
                    .description("Requests that get tokens").register(registry);
        }
        recorder.ifPresent(each -> feedback(each, registry));
    }

    private static Tags tags(ModelVersion model) { return Tags.of("model", model.name(), "version", model.version()); }

    /** Feedback counts for the version that gave the reply, also if that version no longer serves. */
    private void feedback(Recorder source, MeterRegistry registry) {
        FunctionCounter.builder("hone.recorder.failures", source, Recorder::failures)
                .description("Replies and feedback that were not written").register(registry);
        for (ModelVersion model : open.versions()) { // so that these meters begin at 0
            RATINGS.forEach(rating -> ratings(model, rating, registry));
            corrections(model, registry);
        }
        source.listen(new Recorder.Listener() {
            @Override public void rated(ModelVersion model, double score) {
                ratings(model, RATINGS.get(1 + (int) Math.signum(score - 0.5)), registry).increment();
            }

            @Override public void corrected(ModelVersion model) { corrections(model, registry).increment(); }
        });
    }

    private static Counter ratings(ModelVersion model, String rating, MeterRegistry registry) {
        return Counter.builder("hone.ratings").tags(tags(model)).tag("rating", rating).description("Stored ratings")
                .register(registry);
    }

    private static Counter corrections(ModelVersion model, MeterRegistry registry) {
        return Counter.builder("hone.corrections").tags(tags(model)).description("Stored corrections")
                .register(registry);
    }

    private static Counter tokens(Tags tags, String part, MeterRegistry registry) {
        return Counter.builder("hone.tokens").tags(tags).tag("part", part).description("Tokens of answered requests")
                .register(registry);
    }

    private static void time(Tags tags, String kind, RequestEvents events, MeterRegistry registry) {
        List<Timer> timers = Stream.of(RequestEvents.Outcome.values())
                .map(outcome -> Timer.builder("hone.requests")
                        .tags(tags).tags("kind", kind, "outcome", outcome.name().toLowerCase(Locale.ROOT))
                        .description("Time from the arrival of a request to its end").register(registry))
                .toList();
        events.add(ended -> timers.get(ended.outcome().ordinal()).record(ended.time()));
    }
}
