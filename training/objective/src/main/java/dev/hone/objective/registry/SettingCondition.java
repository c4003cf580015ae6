package dev.hone.objective.registry;

import module java.base;
import dev.hone.objective.Objective;
import dev.hone.objective.advantage.ReferenceSync;
import dev.hone.objective.advantage.ValueBins;
import dev.hone.objective.distillation.Gkd;
import dev.hone.objective.distillation.Gold;
import dev.hone.objective.distillation.Sdft;
import dev.hone.objective.policy.FlowRl;
import dev.hone.objective.policy.Gmpo;
import dev.hone.objective.policy.Grpo;
import dev.hone.objective.policy.GrpoLoss;
import dev.hone.objective.policy.Ppo;
import dev.hone.objective.policy.ReinforcePlusPlus;
import dev.hone.objective.policy.Rloo;
import dev.hone.objective.policy.Sdpo;
import dev.hone.objective.policy.SolutionHint;
import dev.hone.objective.policy.TopMask;
import dev.hone.objective.preference.Bco;
import dev.hone.objective.preference.Cpo;
import dev.hone.objective.preference.Dpo;
import dev.hone.objective.preference.FDivergence;
import dev.hone.objective.preference.PairLoss;
import dev.hone.objective.preference.Tpo;

/**
 * The condition under which some settings have an effect.
 *
 * @param met whether the run has it
 * @param needed completes the sentence "It needs …"
 */
public record SettingCondition(boolean met, String needed, List<String> keys) {
    public static SettingCondition of(boolean met, String needed, String... keys) {
        return new SettingCondition(met, needed, List.of(keys));
    }

    /** The conditions among the settings of an objective, or of another record of this module. */
    public static List<SettingCondition> within(Record settings) {
        return switch (settings) {
            case Grpo grpo -> within(grpo);
            case Dpo dpo -> List.of(
                    of(dpo.lossType().contains(PairLoss.DISCOPOP), "loss_type discopop", "discopop_tau"),
                    of(dpo.lossType().contains(PairLoss.DPOP), "loss_type dpop", "dpop_lambda"),
                    of(dpo.fDivergenceType() == FDivergence.ALPHA_DIVERGENCE, "f_divergence_type alpha_divergence",
                            "f_alpha_divergence_coef"),
                    of(!dpo.referenceFree(), "reference_free false", "ref_model", "reference_cache", "sync_ref_model"));
            case Cpo cpo -> List.of(of(cpo.lossType() == Cpo.LossType.SIMPO, "loss_type simpo", "simpo_gamma"));
            case Tpo tpo -> List.of(of(tpo.lossType() == Tpo.LossType.TPO_L, "loss_type tpo_l", "tpo_l_gamma"));
            case Bco bco ->
                List.of(of(bco.densityRatio(), "density_ratio true", "min_density_ratio", "max_density_ratio"));
            case Gkd gkd -> List.of(of(gkd.lossTopK() > 0, "loss_top_k above 0", "loss_add_tail"));
            case Gold gold -> List.of(
                    of(gold.uldUseHybridLoss(), "uld_use_hybrid_loss true",
                            "beta", "uld_hybrid_matched_weight", "uld_hybrid_unmatched_weight"),
                    of(gold.xtokenLossType() == Gold.XToken.H_KL, "xtoken_loss_type h_kl", "xtoken_uncommon_topk"));
            case Sdft sdft -> List.of(topTokens(sdft.distillationMode()));
            case Sdpo sdpo -> List.of(topTokens(sdpo.distillationMode()),
                    of(sdpo.distillationWeight() > 0, "distillation_weight above 0", "distillation_mode",
                            "distillation_alpha", "distillation_topk", "distillation_add_tail", "distillation_is_clip",
                            "success_reward_threshold", "dont_reprompt_on_self_success", "reprompt_template",
                            "teacher_update_rate", "teacher_sync_steps"),
                    of(sdpo.distillationWeight() < 1, "distillation_weight below 1", "loss_type", "epsilon",
                            "epsilon_high"));
            case SolutionHint hint -> List.of(of(hint.teacherUpdateRate() > 0, "teacher_update_rate above 0",
                    "teacher_sync_steps"));
            case TopMask mask -> List.of(of(mask.topMask() < 1, "top_mask below 1", "min_tokens_to_keep",
                    "target_update_iterations"));
            case ValueBins bins -> List.of(of(bins.areOn(), "value_bins", "value_sigma"));
            case ReferenceSync sync -> List.of(of(sync.syncRefModel(), "sync_ref_model true", "ref_model_mixup_alpha",
                    "ref_model_sync_steps"));
            default -> List.of();
        };
    }

    /** The settings of an objective that act only when the policy differs from the one that generated a completion. */
    public static List<String> offPolicyKeys(Objective<?> objective) {
        return switch (objective) {
            case Grpo grpo when grpo.lossType() == GrpoLoss.CISPO -> List.of("off_policy_mask_threshold");
            case Grpo _,Gmpo _,Sdpo _,Rloo _,ReinforcePlusPlus _,FlowRl _ ->
                List.of("epsilon", "epsilon_high", "delta", "off_policy_mask_threshold");
            case Ppo _ -> List.of("cliprange", "ratio_threshold");
            default -> List.of();
        };
    }

    private static List<SettingCondition> within(Grpo grpo) {
        GrpoLoss loss = grpo.lossType();
        boolean gated = loss == GrpoLoss.SAPO || loss == GrpoLoss.VESPO;
        return List.of(of(loss == GrpoLoss.SAPO, "loss_type sapo", "sapo_temperature_pos", "sapo_temperature_neg"),
                of(loss == GrpoLoss.VESPO, "loss_type vespo", "vespo_k_pos", "vespo_lambda_pos", "vespo_k_neg",
                        "vespo_lambda_neg"),
                of(!gated && loss != GrpoLoss.CISPO, "a loss_type with a clip range, such as dapo", "epsilon"),
                of(!gated && loss != GrpoLoss.SPO, "a loss_type with an upper clip range, such as dapo",
                        "epsilon_high"),
                of(grpo.beta() > 0, "beta above 0", "use_bias_correction_kl"),
                of(grpo.entropyAdvantageAlpha() > 0, "entropy_advantage_alpha above 0", "entropy_advantage_kappa"));
    }

    private static SettingCondition topTokens(Sdft.Mode mode) {
        return of(mode == Sdft.Mode.TOPK_LOGITS, "distillation_mode topk_logits", "distillation_topk",
                "distillation_add_tail");
    }
}
