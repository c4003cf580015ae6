name: Report of a machine
description: Tell us how Hone runs on your GPU, or on Windows or macOS. A report without a problem helps too.
title: "Report: "
body:
  - type: textarea
    id: report
    attributes:
      label: Report
      description: Run `./hone doctor --report`, read `hone-report.md`, and paste it here.
    validations:
      required: true
  - type: dropdown
    id: place
    attributes:
      label: Where did it run?
      options: [Linux, WSL 2, Colab, Kaggle, Windows, macOS, Somewhere else]
  - type: textarea
    id: remarks
    attributes:
      label: Did anything else go wrong?
      description: For example during the installation, or in a run of your own.
