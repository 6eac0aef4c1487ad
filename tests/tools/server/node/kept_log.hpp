#pragma once

#include <doctest/doctest.h>

#include <cstdio>
#include <memory>
#include <optional>
#include <string>

#include "tools/server/node/telemetry/logging.hpp"

namespace bv::tools {

/// A log that a test reads.
class kept_log {
 public:
  explicit kept_log(log_level least = log_level::info, log_format format = log_format::text)
      : file_(std::tmpfile(), std::fclose) {
    REQUIRE(file_);
    log_.emplace(least, format, file_.get());
  }

  logger& log() { return *log_; }

  /// All that was written, without the times. Nothing more can be written then.
  std::string text() {
    log_.reset();
    std::rewind(file_.get());
    std::string all;
    bool in_time = true;
    for (int c = std::fgetc(file_.get()); c != EOF; c = std::fgetc(file_.get())) {
      if (!in_time) all += static_cast<char>(c);
      in_time = c == '\n' || (in_time && c != ' ');
    }
    return all;
  }

 private:
  std::unique_ptr<std::FILE, int (*)(std::FILE*)> file_;
  std::optional<logger> log_;
};

}  // namespace bv::tools
