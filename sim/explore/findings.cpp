#include "sim/explore/findings.hpp"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "base/hash.hpp"
#include "base/text/split.hpp"
#include "protocols/schema/validation.hpp"
#include "sim/explore/corpus.hpp"
#include "sim/explore/model.hpp"
#include "sim/hunt/shrink.hpp"
#include "sim/plan/scenario/write_scenario.hpp"

namespace bv::sim::explorer {
namespace {

constexpr std::size_t signature_words_max = 16;
constexpr std::uint64_t finding_trials_max = 1500;

bool is_ascii_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }

/// A message may quote any bytes, which JSON and HTML cannot hold.
std::string as_utf8(std::string text) {
  if (schema::is_utf8(text)) return text;
  for (char& c : text)
    if (static_cast<unsigned char>(c) > 0x7f) c = '?';
  return text;
}

/// The line of a dead process's output that names the cause, if there is one.
std::string_view cause_of_crash(std::string_view output) {
  for (const char* marker : {"broken invariant: ", "SUMMARY: ", "what(): ", "Assertion "})
    if (const auto begin = output.rfind(marker); begin != output.npos)
      return output.substr(begin, output.find('\n', begin) - begin);
  return output.substr(0, output.find(':'));
}

/// Brackets enclose lists, values and IDs.
std::string without_brackets(std::string_view text) {
  std::string kept;
  int depth = 0;
  for (const char c : text) {
    if (c == '(' || c == '[' || c == '{') ++depth;
    if (depth == 0) kept += c == '\n' ? ' ' : c;
    if (depth > 0 && (c == ')' || c == ']' || c == '}')) --depth;
  }
  return kept;
}

std::string finding_text(const finding& found, const plan& failing) {
  auto named = failing;
  named.scenario = std::filesystem::path(found.file).stem().string();
  return write_scenario(std::move(named),
                        {.about = "Found by bv sim explore: " + found.signature, .expected = {found.invariant}});
}

bool fails_alike(const finding& found, const plan& candidate, const campaign_options& campaign) {
  // Unrelated bugs share these invariants.
  const bool by_signature =
      found.invariant == "crashes" || found.invariant == "handlers_succeed" || found.invariant == "settles";
  const auto outcome = run_plan(candidate, campaign);
  return outcome && std::ranges::any_of(outcome->violations, [&](const violation& broken) {
           return by_signature ? signature_of(broken) == found.signature : broken.invariant == found.invariant;
         });
}

}  // namespace

std::string signature_of(const violation& broken) {
  const auto message = broken.invariant == "crashes" ? cause_of_crash(broken.what) : std::string_view(broken.what);
  std::vector<std::string> words;
  for (auto& word : bv::split(without_brackets(message), ' ')) {
    word.erase(word.find_last_not_of(".,:;") + 1);
    const bool is_plain = std::ranges::all_of(word, [](char c) { return is_ascii_letter(c) || c == '_'; });
    const bool repeats = std::ranges::count(words, word) > 0;  // as in a list of any length
    if (!word.empty() && is_plain && !repeats && words.size() < signature_words_max) words.push_back(std::move(word));
  }
  return broken.invariant + ": " + bv::join(words, " ");
}

finding* add_violation(std::vector<finding>& findings, const violation& broken, const plan& failing) {
  auto signature = signature_of(broken);
  std::size_t of_invariant = 0;
  for (auto& earlier : findings) {
    if (earlier.invariant != broken.invariant) continue;
    if (earlier.signature != signature && ++of_invariant < findings_per_invariant_max) continue;
    ++earlier.count;
    return nullptr;
  }
  findings.push_back({.invariant = broken.invariant,
                      .what = as_utf8(broken.what),
                      .signature = std::move(signature),
                      .failing = failing,
                      .size = size_of(failing)});
  return &findings.back();
}

result<void> write_finding(finding& found, const std::string& folder) {
  constexpr std::size_t name_size_max = 64;
  auto name = found.invariant.substr(0, name_size_max);
  for (char& c : name)
    if (!is_ascii_letter(c) && (c < '0' || c > '9')) c = '_';
  name.append("-").append(to_hex(hash128(found.signature)), 0, 8).append(".toml");
  found.file = (std::filesystem::path(folder) / name).string();
  // The earlier file may be shrunk or edited, and this search may end before it shrinks the new one.
  std::error_code missing;
  std::filesystem::rename(found.file, found.file + ".previous", missing);
  found.known = !missing;
  return replace_file(found.file, finding_text(found, found.failing));
}

result<void> shrink_finding(finding& found, const campaign_options& campaign, const std::function<bool()>& stops,
                            const std::function<bool()>& interrupted) {
  // It is the file that must fail, and a file may be refused where its plan would run.
  const auto file_fails = [&](const plan& candidate) {
    const auto parsed = parse_plan(finding_text(found, candidate), candidate.hosted);
    return parsed && fails_alike(found, *parsed, campaign) && !interrupted();
  };
  found.reproduced = !interrupted() && file_fails(found.failing);
  if (!found.reproduced || stops()) return {};
  const auto still_fails = [&](const plan& candidate) { return !stops() && file_fails(candidate); };
  found.failing = shrink(found.failing, still_fails, {.trials_max = finding_trials_max, .on_progress = {}}).what;
  return replace_file(found.file, finding_text(found, found.failing));
}

}  // namespace bv::sim::explorer
