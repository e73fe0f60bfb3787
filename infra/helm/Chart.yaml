apiVersion: v2
name: synod
description: A double-entry ledger whose transactions can be proved, on one machine or on three.
type: application
version: 1.5.0
appVersion: 1.5.0
