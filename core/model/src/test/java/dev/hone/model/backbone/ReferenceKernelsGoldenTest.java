package dev.hone.model.backbone;

import dev.hone.tensor.WithReferenceKernels;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/** The golden checkpoints with the reference kernels, which work on every device. */
@ExtendWith(WithReferenceKernels.class)
@Tag("slow")
class ReferenceKernelsGoldenTest extends DecoderGoldenTest {}
