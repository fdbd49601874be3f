// Checks the history on standard input with Porcupine, and prints Ok, Illegal or Unknown.
//
// The history is a JSON object whose `operations` are calls. It omits reads without a reply. It also omits
// writes whose error guarantees that nothing was replicated, so reading such a value is illegal.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"math"
	"os"
	"time"

	"github.com/anishathalye/porcupine"
)

// Kind is "read", "write" or "cas", and Done is the result of a "cas". Value and Expected are a string, or nil
// for none, and written values are unique. Times are ms on one clock. A call without ReturnedAt may take
// effect at any later time, or never.
type call struct {
	Client, Key, Kind string
	Value, Expected   any
	Done              bool
	CalledAt          float64
	ReturnedAt        *float64
}

// One key of the map. The input of an operation is the whole call, with its result.
var register = porcupine.Model{
	Init: func() any { return nil },
	Step: func(state, input, _ any) (bool, any) {
		c := input.(call)
		switch {
		case c.Kind == "read":
			return c.Value == state, state
		case c.Kind == "write":
			return true, c.Value
		case c.Expected == state:
			return c.ReturnedAt == nil || c.Done, c.Value
		default:
			return c.ReturnedAt == nil || !c.Done, state
		}
	},
	DescribeOperation: func(input, _ any) string {
		c := input.(call)
		text := fmt.Sprintf("%s: %s %s %v", c.Client, c.Kind, c.Key, c.Value)
		if c.Kind == "cas" {
			text += fmt.Sprintf(" if %v", c.Expected)
		}
		if c.ReturnedAt == nil {
			return text + " (open)"
		}
		if c.Kind == "cas" {
			return fmt.Sprintf("%s: %v", text, c.Done)
		}
		return text
	},
}

func main() {
	limit := flag.Duration("limit", time.Minute, "time for each key, after which the verdict is Unknown")
	picture := flag.String("picture", "", "HTML file for the picture of the first illegal key")
	flag.Parse()
	var history struct{ Operations []call }
	if err := json.NewDecoder(os.Stdin).Decode(&history); err != nil {
		log.Fatal(err)
	}
	if len(history.Operations) == 0 {
		log.Fatal("Expected a history with `operations`, got none")
	}
	fmt.Println(judge(history.Operations, *limit, *picture))
}

// Keys are checked one at a time, so that one core is enough and the visualization shows only the illegal key.
func judge(calls []call, limit time.Duration, picture string) porcupine.CheckResult {
	verdict := porcupine.Ok
	for _, ofKey := range byKey(calls) {
		result, info := porcupine.CheckOperationsVerbose(register, operationsOf(ofKey), limit)
		if result == porcupine.Unknown {
			verdict = result
		}
		if result != porcupine.Illegal {
			continue
		}
		if picture != "" {
			if err := porcupine.VisualizePath(register, info, picture); err != nil {
				log.Fatal(err)
			}
		}
		return result
	}
	return verdict
}

// Omits reads without a response, which constrain nothing.
func byKey(calls []call) (parts [][]call) {
	places := map[string]int{}
	for _, c := range calls {
		if c.Kind != "read" && c.Kind != "write" && c.Kind != "cas" {
			log.Fatalf("Expected `kind` to be read, write or cas, got %q", c.Kind)
		}
		if c.Kind == "read" && c.ReturnedAt == nil {
			continue
		}
		if _, known := places[c.Key]; !known {
			places[c.Key] = len(parts)
			parts = append(parts, nil)
		}
		parts[places[c.Key]] = append(parts[places[c.Key]], c)
	}
	return parts
}

// An open call returns after all others. It may then take effect last, which is the same as never.
func operationsOf(calls []call) (operations []porcupine.Operation) {
	const neverNs = 1 << 53
	clients := map[string]int{}
	for _, c := range calls {
		if _, known := clients[c.Client]; !known {
			clients[c.Client] = len(clients)
		}
		operation := porcupine.Operation{ClientId: clients[c.Client], Input: c, Call: inNs(c.CalledAt), Return: neverNs}
		if c.ReturnedAt != nil {
			operation.Return = inNs(*c.ReturnedAt)
		}
		operations = append(operations, operation)
	}
	return operations
}

func inNs(ms float64) int64 {
	return int64(math.Round(ms * 1e6))
}
