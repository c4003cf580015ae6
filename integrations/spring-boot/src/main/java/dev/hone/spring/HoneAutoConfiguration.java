package dev.hone.spring;

import module java.base;
import dev.hone.runtime.Recorder;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/** Opens the models that the properties below {@code hone} name, and closes them at shutdown. */
@AutoConfiguration
@Import(ModelBeans.class)
public final class HoneAutoConfiguration {
    static final String MODELS = "honeModels";
    private static final String FOLDER = "hone.recorder.folder";
    private static final String HEALTH = "management.health.hone.enabled";

    HoneAutoConfiguration() {}

    /** Never lazy, so that a missing or damaged model stops the start. */
    @Bean(MODELS)
    @Lazy(false)
    OpenModels honeModels(Environment environment) { return new OpenModels(HoneProperties.of(environment)); }

    @Bean
    @Lazy(false)
    @ConditionalOnProperty(FOLDER)
    @ConditionalOnMissingBean
    Recorder honeRecorder(Environment environment, ObjectProvider<Redactor> redactors) {
        List<Redactor> all = redactors.orderedStream().toList();
        String given = Objects.requireNonNull(HoneProperties.of(environment).recorder()).folder();
        return HoneProperties.use(FOLDER, given, folder -> {
            if (folder.isBlank()) { throw new IllegalArgumentException("it is empty, expected a folder or false"); }
            return Recorder.open(Path.of(folder), text -> {
                String kept = text;
                for (Redactor redactor : all) { kept = redactor.redact(kept); }
                return kept;
            });
        });
    }

    /** Also serves a recorder that the application declares. */
    @Bean
    @Lazy(false)
    SmartInitializingSingleton honeVersions(OpenModels models, ObjectProvider<Recorder> recorders) {
        return () -> recorders.forEach(models::register);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class Meters {
        @Bean
        MeterBinder honeMeters(OpenModels models, ObjectProvider<Recorder> recorder) {
            return new ModelMeters(models, Optional.ofNullable(recorder.getIfUnique()));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    @ConditionalOnProperty(name = HEALTH, matchIfMissing = true)
    static class Boot4Health {
        @Bean
        HealthIndicator honeHealthIndicator(OpenModels models) {
            return () -> Health.status(models.areOpen() ? "UP" : "DOWN").withDetails(models.details()).build();
        }
    }

    /** Boot 3 has the same types in another package. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(org.springframework.boot.actuate.health.HealthIndicator.class)
    @ConditionalOnMissingClass("org.springframework.boot.health.contributor.HealthIndicator")
    @ConditionalOnProperty(name = HEALTH, matchIfMissing = true)
    static class Boot3Health {
        @Bean
        org.springframework.boot.actuate.health.HealthIndicator honeHealthIndicator(OpenModels models) {
            return () -> org.springframework.boot.actuate.health.Health.status(models.areOpen() ? "UP" : "DOWN")
                    .withDetails(models.details()).build();
        }
    }
}
