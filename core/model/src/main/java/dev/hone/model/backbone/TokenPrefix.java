package dev.hone.model.backbone;

import module java.base;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.KeysValues;

/**
 * Learned tokens before every sequence that a decoder reads. The positions of the sequence's own tokens follow them.
 */
public interface TokenPrefix {
    /** The number of learned tokens. */
    int count();

    /** Learned tokens as rows of the embedding's width. */
    interface Embedded extends TokenPrefix {
        /**
         * Puts the learned rows before the embedded tokens of every sequence.
         *
         * @param tokens [T, D]
         * @return [T', D], the rows of {@code wide}
         */
        Tensor before(Tape tape, Tensor tokens, VirtualRows wide);
    }

    /** Learned tokens as keys and values of every layer. */
    interface PerLayer extends TokenPrefix {
        /** Begins a forward pass. */
        Pass pass(Tape tape);

        /** The parameters of one layer, without the parameters that all layers share. */
        Stream<Parameter> layer(int index);
    }

    /** The states that a recurrent model would have after reading a prefix. They occupy no positions. */
    interface States extends TokenPrefix {
        @Override default int count() { return 0; }

        /** The state of each layer, from the lowest to the highest. */
        List<Parameter> states();
    }

    /** One forward pass and its backward. */
    interface Pass {
        /** The keys and values of a layer, in the decoder's compute type. */
        KeysValues keys(int layer);

        /** Adds the gradient of a layer's keys and values, summed over all sequences in float32. */
        void addGradient(int layer, KeysValues owed);
    }
}
