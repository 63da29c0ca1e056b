apiVersion: v2
name: boxoffice
description: One region of Boxoffice. Its values come from `boxoffice init`.
type: application
version: 0.1.5
appVersion: "0.1.5"
kubeVersion: ">=1.27.0-0"
