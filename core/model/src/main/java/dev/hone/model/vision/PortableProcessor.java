package dev.hone.model.vision;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.hone.text.image.ImageProcessor;
import tools.jackson.databind.json.JsonMapper;

/** An image processor that one rank can send to another. Its bytes are not a format for stored data. */
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
public sealed interface PortableProcessor extends ImageProcessor
        permits BudgetProcessor, GridProcessor, SquareProcessor, TileProcessor {
    @Override default byte[] bytes() { return JsonMapper.shared().writeValueAsBytes(this); }

    /** The processor that has these {@link #bytes}. */
    static ImageProcessor of(byte[] bytes) { return JsonMapper.shared().readValue(bytes, PortableProcessor.class); }
}
