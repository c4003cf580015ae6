package dev.hone.train.loop;

import module java.base;
import dev.hone.model.backbone.Backbone;
import dev.hone.train.settings.ModelRole;

/** Models that are used during training without being trained, such as a reference model. */
public interface FrozenModels extends AutoCloseable {
    ModelRole role();

    List<Backbone> backbones();

    @Override void close();
}
