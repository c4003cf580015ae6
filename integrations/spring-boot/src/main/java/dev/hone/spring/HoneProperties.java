package dev.hone.spring;

import module java.base;
import dev.hone.model.hub.WeightFormat;
import dev.hone.tensor.ComputeDType;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.core.env.Environment;

/** The properties below {@code hone}, as docs/java.md#spring-boot describes them. */
record HoneProperties(@DefaultValue Map<String, Model> models, @DefaultValue Map<String, Classifier> classifiers,
        int threads, @Nullable Recording recorder) {
    record Model(@DefaultValue("") String location, @DefaultValue("auto") String device,
            @DefaultValue("auto") ComputeDType dtype, @DefaultValue("auto") WeightFormat quantisation,
            @DefaultValue("256") int maxWaiting, @DefaultValue("true") boolean drafts, @Nullable Boolean chatModel,
            @Nullable Integer maxTokens,
            @Nullable Double temperature, @DefaultValue("") String version, @Nullable Candidate candidate,
            @DefaultValue("") String rewardModel, @Nullable Integer bestOf) {}

    record Classifier(@DefaultValue("") String location, @DefaultValue("auto") String device,
            @DefaultValue("auto") ComputeDType dtype, @DefaultValue("auto") WeightFormat quantisation,
            @DefaultValue("") String version, @Nullable Candidate candidate) {}

    /** A second model for a share of the requests. It has the other properties of the first. */
    record Candidate(@DefaultValue("") String location, @DefaultValue("") String version,
            @DefaultValue("0.1") double share) {}

    record Recording(String folder) {}

    /** Refuses unknown keys, except in system properties and environment variables, which Hone itself reads too. */
    static HoneProperties of(Environment environment) {
        return Binder.get(environment).bindOrCreate("hone", Bindable.of(HoneProperties.class),
                new NoUnboundElementsBindHandler(BindHandler.DEFAULT, new UnboundElementsSourceFilter()));
    }

    /** Uses the value of a property. A failure gets the property's name, which Boot reports with its origin. */
    static <V, R> R use(String property, V value, Function<V, R> user) {
        try {
            return user.apply(value);
        } catch (RuntimeException failure) {
            RuntimeException named = new InvalidConfigurationPropertyValueException(property, value,
                    Objects.requireNonNullElseGet(failure.getMessage(), failure::toString));
            named.addSuppressed(failure); // Boot's exception takes no cause
            throw named;
        }
    }
}
