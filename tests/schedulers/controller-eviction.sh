# shellcheck shell=bash disable=SC2034,SC2154 # shares variables with suite.sh
# The steps of eviction.sh, through the controller.
controller=1 base_settings='{evict: true, mark: ["panic", "silent"], interval_ms: 2000}'
settings '{}'
# shellcheck source=tests/schedulers/eviction.sh
. "$here/eviction.sh"
