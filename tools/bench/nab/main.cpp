// nab FOLDER [DETECTOR]: scores the anomaly detector of alert rules on a checkout of https://github.com/numenta/NAB.
// With DETECTOR, it scores that detector's published results instead, which checks the scoring.

#include <fmt/format.h>

#include <algorithm>
#include <boost/json.hpp>
#include <filesystem>
#include <fstream>
#include <map>
#include <stdexcept>

#include "actors/devices/rules/anomaly_detector.hpp"
#include "base/text/split.hpp"
#include "tools/bench/nab/scoring.hpp"

namespace bv::bench::nab {
namespace {

namespace fs = std::filesystem;

std::ifstream open_file(const fs::path& file) {
  std::ifstream in(file);
  if (!in) throw std::runtime_error("cannot read " + file.string());
  return in;
}

boost::json::value read_json(const fs::path& file) {
  auto in = open_file(file);
  return boost::json::parse(std::string(std::istreambuf_iterator<char>(in), {}));
}

std::vector<std::string> read_column(const fs::path& file, std::string_view name) {
  auto in = open_file(file);
  std::vector<std::string> cells;
  std::optional<std::size_t> column;
  for (std::string line; std::getline(in, line);) {
    std::erase(line, '\r');
    const auto row = split(line, ',');
    if (column)
      cells.push_back(row.at(*column));
    else
      column = static_cast<std::size_t>(std::ranges::find(row, name) - row.begin());
  }
  return cells;
}

std::vector<window> windows_in(const fs::path& file, const boost::json::value& labels) {
  const auto times = read_column(file, "timestamp");
  const auto row_of = [&](const boost::json::value& label) {
    const std::string time(label.as_string().subview(0, label.as_string().find('.')));
    const auto found = std::ranges::find(times, time);
    if (found == times.end()) throw std::runtime_error(file.string() + " has no row at " + time);
    return static_cast<std::size_t>(found - times.begin());
  };
  std::vector<window> windows;
  for (const auto& limits : labels.as_array()) windows.push_back({row_of(limits.at(0)), row_of(limits.at(1))});
  return windows;
}

std::vector<double> scores_of(const fs::path& folder, const fs::path& name, const std::string& published) {
  std::vector<double> scores;
  if (published.empty()) {
    devices::anomaly_detector detector;
    for (const auto& value : read_column(folder / "data" / name, "value"))
      scores.push_back(detector.observe(std::stod(value)));
    return scores;
  }
  const auto file = folder / "results" / published / name.parent_path() / (published + "_" + name.filename().string());
  for (const auto& score : read_column(file, "anomaly_score")) scores.push_back(std::strtod(score.c_str(), nullptr));
  return scores;
}

void run(const fs::path& folder, const std::string& published) {
  const auto threshold = published.empty() ? devices::default_anomaly_threshold
                                           : read_json(folder / "config/thresholds.json")
                                                 .at(published)
                                                 .at("standard")
                                                 .at("threshold")
                                                 .to_number<double>();
  const auto labels = read_json(folder / "labels/combined_windows.json");
  std::map<std::string, boost::json::value> by_name;
  for (const auto& [name, windows] : labels.as_object()) by_name.emplace(name, windows);
  // In the order of their paths, the first, third, ... file are the tuning half.
  tally tuning, held_out;
  bool is_tuning = true;
  for (const auto& [name, windows] : by_name) {
    (is_tuning ? tuning : held_out) +=
        score_file(scores_of(folder, name, published), windows_in(folder / "data" / name, windows), threshold);
    is_tuning = !is_tuning;
  }
  const auto print = [](std::string_view part, const tally& sum) {
    fmt::print("{:<14} score {:5.1f}, {} of {} windows detected, {} false positives\n", part, sum.score(), sum.detected,
               sum.windows, sum.false_positives);
  };
  print("tuning half", tuning);
  print("held-out half", held_out);
  print("all files", tuning += held_out);
}

}  // namespace
}  // namespace bv::bench::nab

int main(int argc, char** argv) try {
  if (argc != 2 && argc != 3) throw std::runtime_error("usage: nab FOLDER [DETECTOR]");
  bv::bench::nab::run(argv[1], argc == 3 ? argv[2] : "");
  return 0;
} catch (const std::exception& fault) {
  fmt::print(stderr, "{}\n", fault.what());
  return 2;
}
