// The one main() of all doctest executables. It takes doctest's options, and source files to run only their cases:
//   build/tests/runtime_test tests/runtime/clock_test.cpp
// With a deliberate bug in the code: BV_MUTANT=acknowledge-before-fsync build-mutants/tests/runtime_test
#define DOCTEST_CONFIG_IMPLEMENT
#include <doctest/doctest.h>

#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <set>
#include <span>
#include <string_view>

#include "base/mutation.hpp"
#include "tests/roots.hpp"

namespace {

namespace fs = std::filesystem;

/// __FILE__ is absolute, or relative to the source root or to the build root.
fs::path source_of(const doctest::TestCaseData& test) {
  const fs::path file = test.m_file.c_str();
  const auto in_sources = bv::test::source_root() / file;
  return fs::weakly_canonical(*file.begin() == ".." ? bv::test::build_root() / file : in_sources);
}

bool report(const fs::path& file, const char* problem) {
  std::fprintf(stderr, "%s: %s\n", file.c_str(), problem);
  return false;
}

/// Removes the cases of all other files. doctest's --source-file would count them as skipped, and passes if no case
/// matches.
bool select_cases(const std::set<fs::path>& files) {
  auto& cases = doctest::detail::getRegisteredTests();
  std::set<fs::path> with_cases;
  std::erase_if(cases, [&](const auto& test) { return !files.contains(*with_cases.insert(source_of(test)).first); });
  for (const auto& file : with_cases)
    if (file.extension() != ".cpp")
      return report(file, "no test selects the cases of a header: move them to a .cpp file");
  for (const auto& file : files)
    if (!with_cases.contains(file) && (cases.empty() || file.native().ends_with("_test.cpp")))
      return report(file, "this program has no test case from this file");
  return true;
}

}  // namespace

int main(int argc, char** argv) {
  std::set<fs::path> files;
  for (const std::string_view argument : std::span(argv + 1, argv + argc))
    if (!argument.starts_with('-') && !argument.empty()) files.insert(fs::weakly_canonical(argument));
  if (!files.empty() && !select_cases(files)) return 2;

#ifdef BV_MUTANTS
  const char* const name = std::getenv("BV_MUTANT");
  if (name != nullptr) bv::choose_mutation(bv::mutation(std::string_view(name)));
  const int failed = doctest::Context(argc, argv).run();
  if (name == nullptr || bv::mutation_met()) return failed;
  return std::fprintf(stderr, "no code that was run has the mutant '%s'\n", name), 2;
#else
  return doctest::Context(argc, argv).run();
#endif
}
