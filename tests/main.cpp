// The one main() of all doctest executables.
#ifdef BV_MUTANTS

// With a deliberate bug in the code: BV_MUTANT=acknowledge-before-fsync build-mutants/tests/runtime/runtime_test
#define DOCTEST_CONFIG_IMPLEMENT
#include <doctest/doctest.h>

#include <cstdio>
#include <cstdlib>
#include <string_view>

#include "base/mutation.hpp"

int main(int argc, char** argv) {
  const char* const name = std::getenv("BV_MUTANT");
  if (name != nullptr) bv::choose_mutation(bv::mutation(std::string_view(name)));
  const int failed = doctest::Context(argc, argv).run();
  if (name == nullptr || bv::mutation_met()) return failed;
  return std::fprintf(stderr, "no code that was run has the mutant '%s'\n", name), 2;
}

#else

#define DOCTEST_CONFIG_IMPLEMENT_WITH_MAIN
#include <doctest/doctest.h>

#endif
