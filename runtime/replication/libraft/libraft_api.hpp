#pragma once

// libraft's header as C++, in version 0.15 or 0.22. Only source files include this one.

#include <cstddef>
#include <cstdint>
#include <cstdio>

// The header of 0.22 asserts the sizes of structs that it defines within sizeof, which C++ does not allow.
#pragma push_macro("static_assert")
#define static_assert(...) static_assert(true)  // NOLINT(clang-diagnostic-keyword-macro)
extern "C" {
#include <raft.h>
}
#pragma pop_macro("static_assert")

#ifndef RAFT_VERSION_NUMBER
// The names that 0.22 has for the message types of 0.15.
#define RAFT_APPEND_ENTRIES RAFT_IO_APPEND_ENTRIES
#define RAFT_APPEND_ENTRIES_RESULT RAFT_IO_APPEND_ENTRIES_RESULT
#define RAFT_REQUEST_VOTE RAFT_IO_REQUEST_VOTE
#define RAFT_REQUEST_VOTE_RESULT RAFT_IO_REQUEST_VOTE_RESULT
#define RAFT_INSTALL_SNAPSHOT RAFT_IO_INSTALL_SNAPSHOT
#define RAFT_TIMEOUT_NOW RAFT_IO_TIMEOUT_NOW
#endif
