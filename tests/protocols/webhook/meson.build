# ../connector builds the tests of courier/ into its own program, which uses this contract too.
note_contract = custom_target('note.capnp', input: 'note.capnp', kwargs: contract)
