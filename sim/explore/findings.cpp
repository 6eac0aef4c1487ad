#include "sim/explore/findings.hpp"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "base/hash.hpp"
#include "base/schema/valid_text.hpp"
#include "base/text/split.hpp"
#include "base/text/text_file.hpp"
#include "sagas/engine/apps/app_choice.hpp"
#include "sim/explore/corpus.hpp"
#include "sim/explore/model.hpp"
#include "sim/hunt/shrink.hpp"
#include "sim/plan/scenario/check_file.hpp"
#include "sim/plan/scenario/draw.hpp"
#include "sim/plan/scenario/write_scenario.hpp"

namespace bv::sim::explorer {
namespace {

constexpr std::size_t signature_words_max = 16;
constexpr std::uint64_t finding_trials_max = 1500;
constexpr std::size_t finding_file_bytes_max = 16U << 20U;
/// Precedes the signature in a scenario's `about`.
constexpr char finding_marker[] = "Found by bv sim explore: ";

bool is_ascii_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }

bool is_ascii(char c) { return static_cast<unsigned char>(c) < 0x80; }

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

std::string finding_text(const finding& found, const plan& failing, const std::string& file) {
  auto named = failing;
  named.scenario = std::filesystem::path(file).stem().string();
  return write_scenario(std::move(named), {.about = finding_marker + found.signature, .expected = {found.invariant}});
}

const violation* violation_with(const std::string& signature, const seed_outcome& outcome) {
  for (const auto& broken : outcome.violations)
    if (signature_of(broken) == signature) return &broken;
  return nullptr;
}

}  // namespace

bool is_general(const violation& broken) { return broken.invariant != "expected" && broken.invariant != "awaited"; }

std::string signature_of(const violation& broken) {
  const auto message = broken.invariant == "crashes" ? cause_of_crash(broken.what) : std::string_view(broken.what);
  std::vector<std::string> words;
  for (auto& word : bv::split(without_brackets(schema::valid_text(message)), ' ')) {
    word.erase(word.find_last_not_of(".,:;") + 1);
    const bool is_plain =
        std::ranges::all_of(word, [](char c) { return is_ascii_letter(c) || c == '_' || !is_ascii(c); });
    // IDs and numbers are ASCII. The rest stays, because Chinese and Japanese put no spaces around them.
    if (!is_plain) std::erase_if(word, is_ascii);
    const bool repeats = std::ranges::count(words, word) > 0;  // as in a list of any length
    if (!word.empty() && !repeats && words.size() < signature_words_max) words.push_back(std::move(word));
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
                      .signature = std::move(signature),
                      .what = schema::valid_text(broken.what),
                      .failing = failing,
                      .size = size_of(failing)});
  return &findings.back();
}

result<void> write_finding(finding& found, const std::string& folder) {
  constexpr std::size_t name_size_max = 64;
  auto name = found.invariant.substr(0, name_size_max);
  for (char& c : name)
    if (!is_ascii_letter(c) && (c < '0' || c > '9')) c = '_';
  name.append("-").append(to_hex(hash128(found.signature)), 0, 8);
  const auto stem = (std::filesystem::path(folder) / name).string();
  auto file = stem + ".toml";
  // A file that no longer fails may be a user's regression test.
  std::error_code ignored;
  for (int number = 2; std::filesystem::exists(file, ignored); ++number)
    file = stem + "-" + std::to_string(number) + ".toml";
  BV_TRY(replace_file(file, finding_text(found, found.failing, file)));
  found.file = file;
  return {};
}

result<void> replay_finding(std::vector<finding>& findings, const std::string& file,
                            const std::vector<domain_list>& hosts, const campaign_options& campaign,
                            const std::function<bool()>& interrupted) {
  BV_ASSIGN(const auto text, read_text_file(file, finding_file_bytes_max));
  if (text.find(finding_marker) == text.npos) return {};
  BV_ASSIGN(const auto apps, apps_of_scenario(text, file));
  const auto same_apps =
      std::ranges::find_if(hosts, [&](const auto& hosted) { return app_choice_of(*hosted).on == apps; });
  BV_ASSIGN(const auto source, read_scenario(text, file, same_apps == hosts.end() ? hosts.front() : *same_apps));
  if (!source.about.starts_with(finding_marker)) return {};
  BV_TRY(check_file(source));
  const auto failing = sim::draw(source, source.seeds.first);
  BV_ASSIGN(auto outcome, run_plan(failing, campaign));
  std::erase_if(outcome.violations, [](const violation& broken) { return !is_general(broken); });
  if (outcome.ok() || interrupted()) return {};
  const auto* same = violation_with(source.about.substr(std::string_view(finding_marker).size()), outcome);
  if (auto* found = add_violation(findings, same != nullptr ? *same : outcome.violations.front(), failing)) {
    found->file = file;
    found->known = found->reproduced = true;
  }
  return {};
}

result<void> shrink_finding(finding& found, const campaign_options& campaign, const std::function<bool()>& stops,
                            const std::function<bool()>& interrupted) {
  std::string message;  // of the last candidate that failed, which is the result of shrink()
  // It is the file that must fail, and a file may be refused where its plan would run.
  const auto file_fails = [&](const plan& candidate) {
    const auto parsed = parse_plan(finding_text(found, candidate, found.file), candidate.hosted);
    if (!parsed) return false;
    const auto outcome = run_plan(*parsed, campaign);
    const violation* same = outcome ? violation_with(found.signature, *outcome) : nullptr;
    if (same == nullptr || interrupted()) return false;
    message = same->what;
    return true;
  };
  found.reproduced = !interrupted() && file_fails(found.failing);
  if (!found.reproduced || stops()) return {};
  const auto still_fails = [&](const plan& candidate) { return !stops() && file_fails(candidate); };
  auto smallest = shrink(found.failing, still_fails, {.trials_max = finding_trials_max, .on_progress = {}}).what;
  BV_TRY(replace_file(found.file, finding_text(found, smallest, found.file)));
  found.failing = std::move(smallest);
  found.what = schema::valid_text(message);
  return {};
}

}  // namespace bv::sim::explorer
