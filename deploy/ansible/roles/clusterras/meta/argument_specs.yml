---
argument_specs:
  main:
    short_description: Install, configure and upgrade ClusterRas
    options:
      clusterras_bundles:
        description: The directory that rasctl init wrote, on the controller.
        type: path
        required: true
      clusterras_packages:
        description: The directory of the deb or rpm files, on the controller.
        type: path
        required: true
      clusterras_node:
        description: The host's name in the topology. The default is its inventory name without the domain.
        type: str
      clusterras_version:
        description: The version to install, if the directory has several.
        type: str
      clusterras_module:
        description: Install and load the kernel module.
        type: bool
      clusterras_fix:
        description: Install kdump, run rasctl doctor --fix --apply, and fail if a check of the doctor fails.
        type: bool
      clusterras_fix_options:
        description: The options of rasctl doctor --fix.
        type: dict
        options:
          local: {type: str, description: "Save dumps in /DIR."}
          nfs: {type: str, description: "Save dumps in HOST:/DIR."}
          ssh: {type: str, description: "Save dumps in USER@HOST:/DIR."}
          ssh_key: {type: str, description: "The private key for ssh, on the node."}
          dump_dir: {type: str, description: "Where rasd sees the dumps."}
          crashkernel: {type: str, description: "Memory for the crash kernel, such as 512M."}
          serial_console: {type: str, description: "A console to add, such as ttyS0,115200."}
          profile: {type: str, description: "The sysctl profile.", choices: [production, debug]}
          watchdog: {type: bool, description: "Let systemd feed the hardware watchdog."}
          no_notifier: {type: bool, description: "Leave out the crash-kernel notifier."}
      clusterras_doctor_skip:
        description: Ids of the doctor's checks to leave out.
        type: list
        elements: str
      clusterras_reboot:
        description: Reboot a server whose boot parameters have changed.
        type: bool
      clusterras_reboot_timeout:
        description: Seconds to wait for a rebooted node.
        type: int
      clusterras_health_timeout:
        description: Seconds to wait for a healthy cluster.
        type: int
      clusterras_health_ignore:
        description: Codes of rasctl health warnings that do not stop the role.
        type: list
        elements: str
      clusterras_allow_outage:
        description: Restart a voter even if the others have no quorum without it.
        type: bool
