sync_windows:
  - {kind: deny, schedule: "0 16 * * 7", duration: 8h}
