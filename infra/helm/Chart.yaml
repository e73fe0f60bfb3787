apiVersion: v2
name: synod
description: A verifiable double-entry ledger, on one node, on three, or on PostgreSQL.
type: application
version: 3.0.0
appVersion: 3.0.0
