/*
 * xalarm-client ack: prints each alarm, and acks with the result in /tmp/result.
 * xalarm-client crowd: 100 clients must each get 50 alarms in order, beside one that never reads and some half frames.
 */
#include <err.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

struct frame {
    unsigned short id;
    unsigned char level, type;
    long seconds, microseconds;
    char text[8192];
};

static const char registration[] = "{ \"action\": \"register_events\", \"event_ids\": [ 1003, 1005, 1007, 1009, 1013, 1016 ] }";

static int connect_and_send(int type, const void *bytes, ssize_t size)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    int fd = socket(AF_UNIX, type, 0);
    strcpy(address.sun_path, type == SOCK_STREAM ? "/run/xalarm/alarm" : "/run/xalarm/report");
    if (connect(fd, (struct sockaddr *)&address, sizeof address) != 0 || send(fd, bytes, size, 0) != size)
        err(1, "%s", address.sun_path);
    return fd;
}

static int subscribe(void) { return connect_and_send(SOCK_STREAM, registration, strlen(registration)); }

static void report(const struct frame *frame) { close(connect_and_send(SOCK_DGRAM, frame, sizeof *frame)); }

static void receive(int fd, struct frame *frame)
{
    if (recv(fd, frame, sizeof *frame, 0) != sizeof *frame)
        errx(1, "disconnected, or a torn frame");
}

static void ack(void)
{
    struct frame frame;
    for (int fd = subscribe();;) {
        receive(fd, &frame);
        dprintf(1, "%d %s\n", frame.id, frame.text);
        if (frame.id < 1003 || frame.id > 1009 || frame.id % 2 == 0)
            continue;
        long result;
        FILE *file = fopen("/tmp/result", "r");
        if (file == NULL || fscanf(file, "%ld", &result) != 1)
            errx(1, "no number in /tmp/result");
        fclose(file);
        sprintf(frame.text + (frame.id == 1005 ? strcspn(frame.text, "_") : strlen(frame.text)), "_%ld", result);
        frame.id++;
        report(&frame);
    }
}

static void crowd(void)
{
    struct frame got, sent = {.id = 1001, .level = 2, .type = 1};
    int clients[100];
    subscribe(); /* never reads */
    connect_and_send(SOCK_STREAM, registration, strlen(registration) / 2);
    close(connect_and_send(SOCK_STREAM, &sent, sizeof sent / 2));
    for (int i = 0; i < 100; i++)
        clients[i] = subscribe();

    /* A registration gets no reply, so send alarms until the last client sees one. */
    while (recv(clients[99], &got, 1, MSG_PEEK | MSG_DONTWAIT) != 1) {
        report(&sent);
        usleep(200000);
    }

    sent.id = 1002;
    close(connect_and_send(SOCK_DGRAM, &sent, sizeof sent / 2));
    for (int round = 0; round < 50; round++) {
        sprintf(sent.text, "slow disk %d", round);
        report(&sent);
        for (int i = 0; i < 100; i++) {
            do
                receive(clients[i], &got);
            while (got.id != sent.id);
            if (memcmp(&got, &sent, sizeof got) != 0)
                errx(1, "client %d got \"%s\" instead of \"%s\"", i, got.text, sent.text);
        }
    }

    dprintf(1, "all received\n");
    pause();
}

int main(int argc, char **argv)
{
    if (argc == 2 && strcmp(argv[1], "ack") == 0)
        ack();
    if (argc == 2 && strcmp(argv[1], "crowd") == 0)
        crowd();
    errx(2, "usage: xalarm-client ack|crowd");
}
