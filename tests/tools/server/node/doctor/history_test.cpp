#include "tools/server/node/doctor/history.hpp"

#include <doctest/doctest.h>

#include <fstream>
#include <random>

#include "tools/server/node/data_folder/temporary_folder.hpp"

namespace bv::tools::doctor::history_tests {

using std::chrono::days;
using std::chrono::hours;

constexpr timestamp start = timestamp{} + days{20'000};

TEST_CASE("doctor history: one spike does not change the measured growth") {
  std::mt19937 random(1);
  for (int round = 0; round < 50; ++round) {
    CAPTURE(round);
    const auto per_hour = static_cast<std::int64_t>(random() % 2'000'000) - 1'000'000;
    std::vector<disk_sample> samples(7 + random() % 40);
    std::int64_t hour = 0;
    for (auto& sample : samples) {
      hour += 1 + static_cast<std::int64_t>(random() % 3);
      sample = {start + hours{hour}, 1'000'000'000 + hour * per_hour};
    }
    samples[random() % samples.size()].used_bytes *= 2;
    CHECK(growth_bytes_per_day(samples).value() == 24 * per_hour);
    samples.resize(6);
    CHECK_FALSE(growth_bytes_per_day(samples));
  }
}

TEST_CASE("doctor history: disk samples are an hour apart, at most a week old, and never from the future") {
  const auto folder = temporary_folder::make("bv-history");
  REQUIRE(folder);
  const std::string path = folder->path();
  std::ofstream(path + "/disk-history") << "malformed 1\ntext";
  for (const int minute : {0, 59, 60, 130}) record_disk_use(path, start + std::chrono::minutes{minute});
  CHECK(read_disk_history(path, start + days{1}).size() == 3);
  CHECK(read_disk_history(path, start + days{7} + hours{2}).size() == 1);
  CHECK(read_disk_history(path, start).size() == 1);
}

}  // namespace bv::tools::doctor::history_tests
