// https://man7.org/linux/man-pages/man7/man.7.html
#include "tools/cli/bv/manual/man_page.hpp"

namespace bv::tools {
namespace {

/// As text in a page: nothing in it is a request of roff.
std::string plain(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if (c == '\\')
      out += "\\e";
    else if (c == '-')
      out += "\\-";
    else if (c == '\'')
      out += "\\(aq";
    else
      out.push_back(c);
  }
  // Only at a line's beginning a dot is a request.
  return out.starts_with('.') ? "\\&" + out : out;
}

std::string name_of(const outlined_option& option) {
  std::string all;
  for (const auto& name : option.names) all.append(all.empty() ? "" : ", ").append("\\fB" + plain(name) + "\\fR");
  return option.value.empty() || option.names.front().front() != '-' ? all
                                                                     : all + " \\fI" + plain(option.value) + "\\fR";
}

std::string synopsis(const std::string& path, const outlined_command& command) {
  std::string line = ".B " + plain(path) + "\n";
  if (!command.commands.empty()) return line + ".I COMMAND\n.RI [ OPTION ...]\n";
  for (const auto& one : command.arguments) {
    const auto name = plain(one.names.front()) + (one.several ? " ..." : "");
    line += one.required ? ".I " + name + "\n" : ".RI [ \"" + name + "\" ]\n";
  }
  return line + ".RI [ OPTION ...]\n";
}

void append_options(std::string& to, const std::vector<outlined_option>& options) {
  for (const auto& option : options) {
    to += ".TP\n" + name_of(option) + "\n" + plain(option.doc.empty() ? "See above." : option.doc);
    std::string choices;
    for (const auto& one : option.choices) choices.append(choices.empty() ? "" : ", ").append(plain(one));
    if (!choices.empty()) to += ". One of: " + choices;
    if (!option.usual.empty()) to += ". Default: " + plain(option.usual);
    to += ".\n";
  }
}

void append_commands(std::string& to, const std::string& path, const outlined_command& of) {
  for (const auto& command : of.commands) {
    const auto inner = path + " " + command.name;
    to += ".SS " + plain(inner) + "\n" + plain(command.doc) + ".\n.PP\n" + synopsis(inner, command);
    append_options(to, command.arguments);
    append_options(to, command.options);
    append_commands(to, inner, command);
  }
}

std::string head(const std::string& name, std::string_view version, std::string_view doc) {
  std::string title;
  for (const char c : name) title.push_back(c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c);
  return ".TH " + plain(title) + " 1 \"\" \"bv " + std::string(version) + "\" \"User Commands\"\n.SH NAME\n" +
         plain(name) + " \\- " + plain(doc) + "\n.SH SYNOPSIS\n";
}

constexpr std::string_view exit_status =
    ".SH EXIT STATUS\n0: success. 1: the operation or a check failed. 2: usage error.\n";

}  // namespace

std::vector<man_page> man_pages(const outlined_command& program, std::string_view version) {
  auto first = head(program.name, version, program.doc) + synopsis(program.name, program) + ".SH OPTIONS\n";
  append_options(first, program.options);
  first += ".SH COMMANDS\n";
  std::string others;
  std::vector<man_page> pages;
  for (const auto& command : program.commands) {
    const auto name = program.name + "-" + command.name, path = program.name + " " + command.name;
    first += ".TP\n\\fB" + plain(command.name) + "\\fR\n" + plain(command.doc) + ".\n";
    others += (others.empty() ? ".BR " : " ,\n.BR ") + plain(name) + " (1)";
    auto text = head(name, version, command.doc) + synopsis(path, command) + ".SH OPTIONS\n";
    append_options(text, command.arguments);
    append_options(text, command.options);
    if (!command.commands.empty()) text += ".SH COMMANDS\n";
    append_commands(text, path, command);
    pages.push_back({name, text.append(exit_status) + ".SH SEE ALSO\n.BR " + plain(program.name) + " (1)\n"});
  }
  pages.insert(pages.begin(), {program.name, first.append(exit_status) + ".SH SEE ALSO\n" + others + "\n"});
  return pages;
}

}  // namespace bv::tools
