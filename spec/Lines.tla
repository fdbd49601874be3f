------------------------------- MODULE Lines -------------------------------
(* Input and output of Trace.tla. TLC replaces both operators by the methods *)
(* of test/checkers/tla/Lines.java.                                            *)

\* The record on the given line of standard input.
Line(number) == CHOOSE line : TRUE

\* Prints a value.
Tell(value) == TRUE
=============================================================================
