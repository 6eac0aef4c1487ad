#pragma once

/// Absolute paths for tests that read files. Only roots.cpp is compiled with them, so the compiler's cache serves all
/// other test code in any checkout.
namespace bv::test {

const char* source_root();
const char* build_root();

}  // namespace bv::test
