package dev.hone.tensor.kernel;

import module java.base;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;

/**
 * Rotary position embedding of rows (arXiv 2104.09864). The first 2·P columns of a head are P complex numbers; the
 * other columns are not rotated.
 *
 * @param cosines [T, P]
 * @param sines [T, P]
 * @param adjacent whether the real and imaginary parts of a number are adjacent; otherwise all real parts come first,
 *     as in most model families in Hugging Face format
 */
public record Rotation(Tensor cosines, Tensor sines, boolean adjacent) {
    /** Returns the rotation of some rows. */
    public Rotation rows(long first, long count) {
        return new Rotation(cosines.narrow(0, first, count), sines.narrow(0, first, count), adjacent);
    }

    /** Returns the rotation in at least float32. */
    Rotation wide() {
        return new Rotation(cosines.to(cosines.dtype().wide()), sines.to(sines.dtype().wide()), adjacent);
    }

    /** Returns P, the number of complex numbers in a head. */
    int pairs() { return Math.toIntExact(cosines.size(1)); }

    /** Creates the factors once for all layers, so that each layer rotates its heads with three ops. */
    Tables tables(int size) {
        Tensor back = sines.neg();
        List<Tensor> cosine = new ArrayList<>(List.of(pairs(cosines, cosines)));
        List<Tensor> sine = new ArrayList<>(List.of(pairs(back, sines)));
        long rest = size - 2L * pairs();
        if (rest > 0) {
            Tensor zeros = Tensors.zeros(cosines.dtype(), cosines.device(), cosines.size(0), rest);
            cosine.add(zeros.add(1));
            sine.add(zeros);
        }
        return new Tables(Tensors.cat(cosine, 1).unsqueeze(1), Tensors.cat(sine, 1).unsqueeze(1), pairs(), adjacent);
    }

    private Tensor pairs(Tensor real, Tensor imaginary) {
        return adjacent
                ? Tensors.stack(List.of(real, imaginary), 2).view(real.size(0), -1)
                : Tensors.cat(List.of(real, imaginary), 1);
    }

    /**
     * The factors of every column in a head and of the column that it is paired with.
     *
     * @param cosines [T, 1, K]
     * @param sines [T, 1, K], negative for real parts
     */
    record Tables(Tensor cosines, Tensor sines, long pairs, boolean adjacent) {
        /** Rotates heads [T, n, K]. */
        Tensor turned(Tensor heads) {
            Tensor turned = heads.mul(cosines);
            turned.addProductInPlace(swapped(heads), sines, 1);
            return turned;
        }

        /** Swaps real and imaginary parts. */
        private Tensor swapped(Tensor heads) {
            long rest = heads.size(2) - 2 * pairs;
            Tensor tail = heads.narrow(2, 2 * pairs, rest);
            if (!adjacent) {
                Tensor real = heads.narrow(2, 0, pairs);
                Tensor imaginary = heads.narrow(2, pairs, pairs);
                return Tensors.cat(rest == 0 ? List.of(imaginary, real) : List.of(imaginary, real, tail), 2);
            }
            Tensor numbers = heads.narrow(2, 0, 2 * pairs).reshape(heads.size(0), heads.size(1), pairs, 2);
            Tensor swapped = Tensors.cat(List.of(numbers.narrow(3, 1, 1), numbers.narrow(3, 0, 1)), 3)
                    .view(heads.size(0), heads.size(1), 2 * pairs);
            return rest == 0 ? swapped : Tensors.cat(List.of(swapped, tail), 2);
        }
    }
}
