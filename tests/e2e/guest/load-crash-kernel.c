/* Loads the kernel on standard input as the crash kernel, like `kexec -s -p`. An argument names its initramfs.
 * Debian's kexec-tools is avoided because installing it changes how the host reboots. */
#include <fcntl.h>
#include <linux/kexec.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>

int main(int argc, char **argv)
{
	static const char options[] = "console=ttyS0 earlyprintk=serial nr_cpus=1 no_timer_check panic=-1 e2e_crash_kernel";

	if (syscall(SYS_kexec_file_load, STDIN_FILENO, argc > 1 ? open(argv[1], O_RDONLY) : -1, sizeof(options), options,
		    (unsigned long)(KEXEC_FILE_ON_CRASH | (argc > 1 ? 0 : KEXEC_FILE_NO_INITRAMFS))) == 0)
		return 0;
	perror("kexec_file_load");
	return 1;
}
