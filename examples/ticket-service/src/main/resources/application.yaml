hone:
  classifiers:
    router:
      location: runs/router/model
  models:
    assistant:
      location: HuggingFaceTB/SmolLM2-135M-Instruct
      temperature: 0
      max-tokens: 60
  recorder:
    folder: feedback
management.endpoints.web.exposure.include: health,metrics
