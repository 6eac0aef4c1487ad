// The entry point of your own program: the commands of `bv`, with your domains.
//
//     int main(int count, char** words) {
//       return bv::run(count, words, {"shop", "1.0"}, {bv::domain("shop").aggregate(card_rules()).view(holders())});
//     }
#pragma once

#include <bitvelocity/domain.hpp>
#include <bitvelocity/version.hpp>
#include <string>
#include <vector>

namespace bv {

/// The name and version shown by --help and --version.
struct program_name {
  std::string name, version;
};

/// Runs the subcommand (`node`, `repl`, `sim`, `admin`, `ask`, `get` and others) and returns the exit code. User
/// accounts and logins are hosted in addition to `domains`, and so are the applications that `[node] apps` lists.
int run(int count, char** words, const program_name& called, std::vector<domain> domains);

}  // namespace bv
