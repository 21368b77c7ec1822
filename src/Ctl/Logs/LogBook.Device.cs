namespace ClusterRas.Ctl.Logs;

/// <summary>What sources of kernels' words say.</summary>
internal static partial class LogBook
{
    private static IReadOnlyList<LogName> Device =>
        [
            new(
                "module.armed",
                "Kernel module",
                "rasd gave the kernel module a new configuration: peers, next hops or windows have changed.",
                ""
            ),
            new(
                "module.state",
                "Kernel module",
                "This node's panic reporting state has changed. The line names each rail that cannot be used, and why.",
                "Unless the state is armed: rasctl status gives the fix."
            ),
            new("source.opened", "Kernel device", "Records of the kernel's device are read.", ""),
            new(
                "source.not_opened",
                "Kernel device",
                "The device cannot be read yet; it is tried again.",
                "Is the module loaded (/dev/sentry_reporter_helper or the path of --device)? Is it root that runs rasd?"
            ),
            new(
                "source.gone",
                "Kernel device",
                "The device has gone. Answers to its records are dropped, since its numbers mean nothing any more.",
                ""
            ),
            new(
                "source.second_reader",
                "Kernel device",
                "Another process reads the device, and its driver lets only one.",
                "Most often sysSentry's own service: stop one of the two."
            ),
            new("source.sole_reader", "Kernel device", "The other reader has gone.", ""),
            new(
                "source.not_kicked",
                "Kernel device",
                "The kernel gave no timer to look at the device with every now and then.",
                "Too many pending signals or timers on this machine? A word that the driver holds back comes with the next one."
            ),
            new(
                "source.fifo_made",
                "Kernel device",
                "The path was not there, and a FIFO was made in place of a device: for tests and for senders of your own.",
                "On a machine with the driver: is the path right?"
            ),
            new(
                "source.ack_path_missing",
                "Kernel device",
                "Answers have nowhere to go.",
                "Where a FIFO stands for the device, its .ack must be there too."
            ),
            new(
                "source.version_unknown",
                "Kernel device",
                "The driver does not say its version; the layout is told by the records themselves.",
                ""
            ),
            new(
                "source.version_differs",
                "Kernel device",
                "The driver speaks another version than this program knows.",
                "If records are refused after this: bring rasd to a version that knows it."
            ),
            new(
                "source.record_refused",
                "Kernel device",
                "Bytes that are no record. They changed nothing.",
                "Who else writes to that path?"
            ),
            new(
                "source.message_refused",
                "Kernel device",
                "A stock kernel's message at the jetty is not taken: it speaks of another eid than its sender's, or its kind is off (--events).",
                "If the kind is wanted: --events. Another eid: is the map right?"
            ),
            new(
                "source.record_lost",
                "Kernel device",
                "The driver lost a record on its way (EFAULT). Other witnesses may have told the same.",
                ""
            ),
            new(
                "source.kind_off",
                "Kernel device",
                "A record's kind is switched off here (--events); it is said once.",
                ""
            ),
            new(
                "source.shared_msgid",
                "Kernel device",
                "Two victims used one number at the driver; acking one would ack the other, so this one is not answered.",
                ""
            ),
            new(
                "source.not_released",
                "Kernel device",
                "The driver did not take the answer; the line has its reason.",
                "no such message: the kernel had gone on before."
            ),
            new(
                "source.failed",
                "Kernel device",
                "Reading failed for a reason that it should not have; it is opened again.",
                "A fault of rasd: keep the line."
            ),
            new("source.stuck", "Kernel device", "Threads of the device did not end in time and are left behind.", ""),
        ];
}
