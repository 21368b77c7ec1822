/* memory-user FILE OFFSET: maps one page, waits for SIGBUS and prints the file offset that the signal names. */
#include <err.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>

int main(int argc, char **argv)
{
    sigset_t signals;
    siginfo_t info;
    if (argc != 3)
        errx(2, "usage: memory-user FILE OFFSET");
    sigemptyset(&signals);
    sigaddset(&signals, SIGBUS);
    sigprocmask(SIG_BLOCK, &signals, NULL);
    char *page = mmap(NULL, 4096, PROT_READ, MAP_SHARED, open(argv[1], O_RDWR | O_CREAT, 0600), atol(argv[2]));
    if (page == MAP_FAILED)
        err(1, "mmap");
    dprintf(1, "mapped\n");
    sigwaitinfo(&signals, &info);
    dprintf(1, "SIGBUS at %ld\n", (char *)info.si_ptr - page + atol(argv[2]));
    return 0;
}
