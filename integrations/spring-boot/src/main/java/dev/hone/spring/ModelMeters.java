package dev.hone.spring;

import module java.base;
import dev.hone.rollout.RequestEvents;
import dev.hone.runtime.Recorder;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;

/** The meters of all models. Their tags are names from the properties and constants, never texts of requests. */
record ModelMeters(OpenModels open, Optional<Recorder> recorder) implements MeterBinder {
    private static final String MODEL = "model";

    @Override public void bindTo(MeterRegistry registry) {
        open.classifiers().forEach((name, model) -> time(name, "classifier", model.events(), registry));
        open.models().forEach((name, model) -> {
            time(name, "language", model.events(), registry);
            Counter read = tokens(name, "prompt", registry);
            Counter written = tokens(name, "reply", registry);
            model.events().add(ended -> {
                read.increment(ended.promptTokens());
                written.increment(ended.replyTokens());
            });
            Gauge.builder("hone.requests.waiting", model, each -> each.load().waiting()).tag(MODEL, name)
                    .description("Requests in the queue").register(registry);
            Gauge.builder("hone.requests.running", model, each -> each.load().running()).tag(MODEL, name)
                    .description("Requests that get tokens").register(registry);
        });
        recorder.ifPresent(each -> FunctionCounter.builder("hone.recorder.failures", each, Recorder::failures)
                .description("Replies and feedback that were not written").register(registry));
    }

    private static Counter tokens(String name, String part, MeterRegistry registry) {
        return Counter.builder("hone.tokens").tags(MODEL, name, "part", part).description("Tokens of answered requests")
                .register(registry);
    }

    private static void time(String name, String kind, RequestEvents events, MeterRegistry registry) {
        List<Timer> timers = Stream.of(RequestEvents.Outcome.values())
                .map(outcome -> Timer.builder("hone.requests")
                        .tags(MODEL, name, "kind", kind, "outcome", outcome.name().toLowerCase(Locale.ROOT))
                        .description("Time from the arrival of a request to its end").register(registry))
                .toList();
        events.add(ended -> timers.get(ended.outcome().ordinal()).record(ended.time()));
    }
}
