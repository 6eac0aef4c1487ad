// covers: tools/cli/bv/manual/outline.cpp tools/cli/bv/manual/shell_completion.cpp tools/cli/bv/manual/man_page.cpp
#include <doctest/doctest.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <cstdio>
#include <filesystem>
#include <fstream>

#include "tools/cli/bv/manual/man_page.hpp"
#include "tools/cli/bv/manual/shell_completion.hpp"

namespace bv_manual_tests {

using namespace bv::tools;

namespace {

/// A small program whose texts have what could hurt a shell or a man page.
struct program {
  CLI::App app{"Does a customer's things."};
  std::string file, level, name;
  std::vector<std::string> ids;
  bool json = false;

  program() {
    app.name("bv");
    auto* node = app.add_subcommand("node", "Run a node; $(touch /tmp/bv-hurt) `it's` a 'text'");
    node->add_option("--config", file, "Config file");
    node->add_option("--level", level, "How much to say")
        ->check(CLI::IsMember({"info", "debug"}))
        ->capture_default_str();
    node->add_flag("--json,-j", json, ".As JSON: \\fBno\\fR request");
    auto* admin = app.add_subcommand("admin", "What operators do");
    auto* from = admin->add_option_group("from", "One of them");
    from->add_option("--data-dir", file, "A folder");
    auto* ca = admin->add_subcommand("ca", "Certificates");
    ca->add_subcommand("init", "Make the authority")->add_option("ids", ids, "Of whom")->required();
  }
};

std::string output_of(const std::string& command) {
  std::string text;
  std::FILE* from = ::popen(command.c_str(), "r");
  REQUIRE(from);
  char piece[4096];
  while (const auto size = std::fread(piece, 1, sizeof piece, from)) text.append(piece, size);
  const int status = ::pclose(from);
  CAPTURE(text);
  CHECK(status == 0);
  return text;
}

struct scratch_file {
  explicit scratch_file(const std::string& text) { std::ofstream(path) << text; }
  ~scratch_file() { std::filesystem::remove(path); }
  const std::string path =
      (std::filesystem::temp_directory_path() / ("bv-manual-" + std::to_string(::getpid()))).string();
};

/// What bash offers after these words; the last one is being typed.
std::string bash_offers(const std::string& words) {
  const program of;
  const scratch_file script(bash_completion(outline_of(of.app)));
  auto text =
      output_of("cd /var/empty 2>/dev/null || cd /proc/self/task; bash -c 'source " + script.path + "; COMP_WORDS=(" +
                words + "); COMP_CWORD=$((${#COMP_WORDS[@]}-1)); _bv; echo \"${COMPREPLY[*]}\"'");
  text.pop_back();
  return text;
}

}  // namespace

TEST_CASE("bash completion: commands, then theirs, then options") {
  CHECK(bash_offers("bv \"\"") == "node admin");
  CHECK(bash_offers("bv ad") == "admin");
  CHECK(bash_offers("bv admin \"\"") == "ca");
  CHECK(bash_offers("bv admin ca \"\"") == "init");
  CHECK(bash_offers("bv node --") == "--help --config --level --json");
  CHECK(bash_offers("bv admin --") == "--help --data-dir");
}

TEST_CASE("bash completion: what an option takes is no command, and its choices are known") {
  CHECK(bash_offers("bv node --level \"\"") == "info debug");
  CHECK(bash_offers("bv admin --data-dir ca \"\"") == "ca");  // the folder named ca is passed over
}

TEST_CASE("zsh completion: is sound zsh and knows the same") {
  const program of;
  const auto text = zsh_completion(outline_of(of.app));
  CHECK(text.starts_with("#compdef bv\n"));
  CHECK(text.find("'admin:What operators do'") != text.npos);
  const scratch_file script(text);
  // compadd and its helpers need a terminal: stand-ins print what they are given.
  const auto offers = [&](const std::string& words, int current) {
    return output_of(
        "zsh -fc 'compdef() {}; _files() { print files }; compadd() { shift; print -- $@ }; _describe() { print -- "
        "${(P)@[-1]} }; source " +
        script.path + "; words=(" + words + "); CURRENT=" + std::to_string(current) + "; _bv'");
  };
  CHECK(offers("bv a", 2).find("admin:What operators do") != std::string::npos);
  CHECK(offers("bv admin ca i", 4) == "init:Make the authority\n");
  CHECK(offers("bv node --level i", 4) == "info debug\n");
  CHECK(offers("bv node --config x", 4) == "files\n");
  CHECK(offers("bv node --l", 3).find("--level:How much to say") != std::string::npos);
}

TEST_CASE("completion scripts run nothing that a description holds") {
  std::filesystem::remove("/tmp/bv-hurt");
  (void)bash_offers("bv \"\"");
  const program of;
  const scratch_file script(zsh_completion(outline_of(of.app)));
  output_of("zsh -fc 'compdef() {}; source " + script.path + "'");
  CHECK_FALSE(std::filesystem::exists("/tmp/bv-hurt"));
}

TEST_CASE("man pages: one for the program and for each command, without a complaint of groff") {
  const program of;
  const auto pages = man_pages(outline_of(of.app), "0.1.0");
  REQUIRE(pages.size() == 3);
  CHECK(pages[0].name == "bv");
  CHECK(pages[1].name == "bv-node");
  CHECK(pages[2].name == "bv-admin");
  for (const auto& page : pages) {
    const scratch_file text(page.text);
    CHECK(output_of("groff -man -Tutf8 -ww -z " + text.path + " 2>&1").empty());
  }
  const scratch_file text(pages[1].text);
  const auto shown = output_of("groff -man -Tascii -P-cbou " + text.path);
  CHECK(shown.find("--level") != shown.npos);
  CHECK(shown.find("One of: info, debug") != shown.npos);
  CHECK(shown.find("it's") != shown.npos);
  CHECK(shown.find(".As JSON: \\fBno\\fR request") != shown.npos);
}

}  // namespace bv_manual_tests
