// Go programs get their random numbers from ProcessPrng, which Wine 8.0 lacks. This library is only for tests.
#include <windows.h>
#include <ntsecapi.h>

__declspec(dllexport) BOOL WINAPI ProcessPrng(PBYTE data, SIZE_T size) { return RtlGenRandom(data, size); }
