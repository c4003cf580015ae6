# LLaMA-Factory's keys in Hone's words; the class Dialect describes the form. `same`: the name and meaning are the same.
# `_marks` are keys that only its files have; `_defaults` are LLaMA-Factory's own, which a converted file names: of all commands, and of single ones.

_name: LLaMA-Factory
_marks: [stage, finetuning_type]
_defaults:
  all: {cutoff_len: 2048, learning_rate: 5e-5}
  dpo: {pref_beta: 0.1}
  kto: {pref_beta: 0.1}

# -------- command --------

stage:
  sft: {command: sft}
  pt: {command: sft, chat_template: none}
  dpo: {command: dpo}
  kto: {command: kto}
  rm: {command: reward}
  ppo: {command: ppo, num_iterations: 1, temperature: 1, critic_init: policy, critic_learning_rate: 0, clip_critic_separately: false}
pref_loss:
  orpo: {command: orpo}
  simpo: {command: simpo}
  sigmoid: {loss_type: sigmoid}
  hinge: {loss_type: hinge}
  ipo: {loss_type: ipo}
  kto_pair: "KTO on pairs is `hone kto` here: set stage to kto."

# -------- model and adapter --------

model: {else: {model: "{}"}}
model_name_or_path: {else: {model: "{}"}}
adapter_name_or_path: {else: {adapter: "{}"}}
finetuning_type:
  full: {train_mode: full}
  lora: {train_mode: lora, lora_r: "{lora_rank|'8'}", lora_alpha: ["{lora_alpha}", "= {lora_rank|'8'} * 2"], lora_dropout: "{lora_dropout|'0'}", lora_target_modules: all-linear}
  freeze: {train_mode: full, num_layers_unfrozen: "{freeze_trainable_layers|'2'}"}
  oft: "Hone has no OFT adapters. `finetuning_type: lora` trains an adapter of another form."
freeze_trainable_layers lora_rank lora_alpha lora_dropout: {else: {}}
lora_target: {all: {}, else: {lora_target_modules: "{*}"}}
additional_target: {else: {lora_modules_to_save: "{*}"}}
use_rslora use_dora freeze_vision_tower freeze_multi_modal_projector: same
pissa_init: {false: {}, true: {init_lora_weights: pissa}}
quantization_bit:
  4: {train_mode: qlora, quantisation: nf4}
  8: {train_mode: qlora, quantisation: int8}
quantization_method: {bnb: {}, bitsandbytes: {}, else: "Hone quantises with nf4 or int8 as it opens the model."}
double_quantization: {else: {double_quant: "{}"}}
quantization_type: {nf4: {}}
bf16: {true: {dtype: bf16}, false: {}}
pure_bf16: {false: {}, true: {dtype: bf16}}
fp16: {false: {}, true: {dtype: fp16}}

# -------- data --------

train_dataset: {else: {data: "{}"}}
dataset: {else: {data: "{*}<(size={max_samples})>"}}
eval_dataset: {else: {eval_data: "{*}", load_best_model_at_end: false}}
max_samples: {else: {}}
dataset_dir: {else: {}}
media_dir: {else: {image_folder: "{}"}}
template: {note: "The chat template is the model's own. For another one set chat_template."}
default_system: {else: {system_prompt: "{}"}}
cutoff_len: {else: {max_length: "{}"}}
val_size: {0: {}, 0.0: {}, else: {eval_split: "{}", load_best_model_at_end: false}}
train_on_prompt: {false: {}, true: {assistant_only_loss: false}}
mask_history: {false: {}, true: {completion_only_loss: true}}
packing neat_packing: {else: {packing: "{}"}}

# -------- steps --------

per_device_train_batch_size gradient_accumulation_steps learning_rate num_train_epochs max_steps lr_scheduler_type lr_scheduler_kwargs warmup_ratio warmup_steps weight_decay max_grad_norm optim adam_beta1 adam_beta2 adam_epsilon neftune_noise_alpha seed gradient_checkpointing: same
micro_batch_size: {else: {per_device_train_batch_size: "{}"}}
peft_config.name: {lora: {train_mode: lora}, qlora: {train_mode: qlora}, freeze: {train_mode: full}}
peft_config.r: {else: {lora_r: "{}"}}
peft_config.lora_alpha: {else: {lora_alpha: "{}"}}
peft_config.target_modules: {all: {lora_target_modules: all-linear}, else: {lora_target_modules: "{}"}}
quant_config dist_config: {pairs: "Set train_mode: qlora for a quantised model, and sharding for one that is spread over devices.", else: "Set train_mode: qlora or sharding."}
use_badam: {false: {}, true: "Hone has no BAdam. lisa_activated_layers trains some layers at a time, too."}
use_galore use_apollo use_muon: {false: {}, true: "Choose the optimizer with optim: adamw, muon, adafactor and others."}
deepspeed:
  note: "`hone launch --devices N` needs no DeepSpeed file. If the run does not fit on one device, set sharding: zero1, zero2 or zero3."
model_class sample_backend kernel_config init_config batching_strategy flash_attn enable_liger_kernel use_unsloth trust_remote_code preprocessing_num_workers dataloader_num_workers preprocessing_batch_size do_train do_eval plot_loss ddp_timeout overwrite_cache tokenized_path ray_num_workers per_device_eval_batch_size gradient_checkpointing_kwargs ddp_find_unused_parameters include_num_input_tokens_seen disable_gradient_checkpointing low_cpu_mem_usage cache_dir hf_hub_token save_only_model use_reentrant_gc upcast_layernorm logging_dir: {else: {}}

# -------- preferences and rewards --------

pref_beta: {else: {beta: "{}"}}
pref_ftx: {0: {}, 0.0: {}, else: {rpo_alpha: "{}"}}
simpo_gamma: same
dpo_label_smoothing: {else: {label_smoothing: "{}"}}
kto_chosen_weight: {else: {desirable_weight: "{}"}}
kto_rejected_weight: {else: {undesirable_weight: "{}"}}
ref_model reward_model: same
reward_model_type: {full: {}, else: "Name the folder of the whole reward model, or of its adapter, as reward_model."}
max_new_tokens: {else: {max_completion_length: "{}"}}
temperature top_p top_k: same

# -------- run --------

output_dir: {else: {out: "{}"}}
overwrite_output_dir: {else: {overwrite: "{}"}}
logging_steps save_steps save_strategy save_total_limit eval_steps eval_strategy load_best_model_at_end run_name: same
resume_from_checkpoint: {false: {}, else: {resume: true}}
report_to: {else: {report_to: "{*}"}}
push_to_hub: {false: {}, later: "`hone push OUT/model org/name` uploads the model after the run."}
hub_model_id: {else: {}}

# -------- not in Hone --------

image_max_pixels image_min_pixels: {else: "Hone resizes an image only once. Set its size with image_processor (docs/data.md#images)."}
video_max_pixels video_fps video_maxlen: {else: "Hone reads no videos."}
freeze_language_model: {false: {}, else: "With `train_mode: lora`, lora_target_modules selects the modules that train."}
oft_block_size oft_target oft_rank: {else: "Hone has no OFT adapters."}
use_kt kt_config kt_weight_path kt_non_expert_weight_path kt_cpu_activation: {false: {}, else: "Hone has no KTransformers. `train_mode: qlora` and optim_offload need less memory, too."}
