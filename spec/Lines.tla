------------------------------- MODULE Lines -------------------------------
(* Input and output of Trace.tla. TLC replaces both operators by the methods *)
(* of test/judges/tla/Lines.java.                                            *)

\* The record on that line of the standard input.
Line(number) == CHOOSE line : TRUE

\* Prints a value.
Tell(value) == TRUE
=============================================================================
