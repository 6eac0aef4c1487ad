#include "tools/cli/bv/own/own_commands.hpp"

int main(int count, char** words) { return bv::tools::run_bv(count, words); }
