/* libFuzzer as a shared library; LibFuzzer.cs is the caller. */
#include <signal.h>
#include <stddef.h>
#include <stdint.h>

typedef int test_function(const uint8_t *data, size_t len);
int LLVMFuzzerRunDriver(int *argc, char ***argv, test_function *test);

/* The size of SharpFuzz's edge map. */
__attribute__((section("__libfuzzer_extra_counters"), aligned(64))) static uint8_t counters[1 << 16];

uint8_t *fuzz_counters(void)
{
	return counters;
}

int fuzz_drive(int argc, char **argv, test_function *test)
{
	signal(SIGABRT, SIG_DFL); /* libFuzzer does not replace the runtime's handler */
	return LLVMFuzzerRunDriver(&argc, &argv, test);
}
