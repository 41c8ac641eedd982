apiVersion: v2
name: headgate
description: Headgate as an Ingress and Gateway API controller
type: application
version: 0.1.0
keywords: [ingress, gateway-api]
