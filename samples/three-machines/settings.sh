# Shared by the two scripts. SYNOD is the program, WORK the folder of all data, and PORT, a multiple of ten, the lowest of 34 ports.
synod=${SYNOD:-synod}
work=${WORK:-./three-machines}
port=${PORT:-5100}
machines="127.0.0.1:$((port + 11)),127.0.0.1:$((port + 12)),127.0.0.1:$((port + 13))"
export SYNOD_SERVER="http://127.0.0.1:$((port + 1)),http://127.0.0.1:$((port + 2)),http://127.0.0.1:$((port + 3))"
