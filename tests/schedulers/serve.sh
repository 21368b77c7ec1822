# shellcheck shell=bash disable=SC2154 # shares variables with suite.sh
# No test: it runs the scheduler alone for `./x bench site --only drains`, which sets synthetic.
set_up
# A node that has never registered is UNKNOWN, and Slurm 22.05 reports an error when it undrains one.
if [[ $scheduler == slurm ]]; then
    scontrol update "NodeName=other1,cn[1-$synthetic]" State=DOWN Reason=new
    scontrol update "NodeName=other1,cn[1-$synthetic]" State=RESUME
fi
echo ready
wait
