package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.layer.Linear;
import dev.hone.model.layer.ModuleTree;
import dev.hone.model.layer.ModuleWeight;
import dev.hone.model.layer.NormLayer;
import dev.hone.model.layer.QuantisedWeight;
import dev.hone.tensor.autograd.Parameter;

/** One layer of a backbone as a set of modules. */
interface Layer {
    Stream<Linear> linears();

    Stream<NormLayer> norms();

    TokenCost cost(boolean residualDropout);

    /** Projections that only choose experts or tokens. */
    default Stream<Linear> routers() { return Stream.empty(); }

    /** The layer's parameters in the order of the forward pass, without an adapter's. */
    Stream<Parameter> parameters();

    /** The parameters that the layer currently uses, including an adapter's. */
    default Stream<Parameter> current() { return ModuleTree.current(linears(), norms()); }

    default Stream<QuantisedWeight> quantised() { return linears().map(Linear::held).flatMap(ModuleWeight::quantised); }
}
