package output

import (
	"encoding/json"
	"errors"
	"io"
	"slices"

	"github.com/spf13/cobra"
	"sigs.k8s.io/yaml"
)

// Format is the value of the -o flag. The zero value is Text.
type Format string

// The output formats.
const (
	Text Format = ""
	Wide Format = "wide"
	JSON Format = "json"
	YAML Format = "yaml"
)

// AddFlag registers -o and its shell completion. An unknown format is a usage error before the command runs.
func (f *Format) AddFlag(cmd *cobra.Command) {
	cmd.Flags().VarP(f, "output", "o", "output format: json or yaml")
	_ = cmd.RegisterFlagCompletionFunc("output", cobra.FixedCompletions([]string{string(JSON), string(YAML)}, cobra.ShellCompDirectiveNoFileComp))
}

// AddWideFlag is AddFlag for a command that also has the format Wide.
func (f *Format) AddWideFlag(cmd *cobra.Command) {
	formats := []string{string(Wide), string(JSON), string(YAML)}
	cmd.Flags().FuncP("output", "o", "output `format`: wide, json or yaml", func(value string) error {
		if *f = Format(value); !slices.Contains(formats, value) {
			return errors.New("the formats are wide, json and yaml")
		}
		return nil
	})
	_ = cmd.RegisterFlagCompletionFunc("output", cobra.FixedCompletions(formats, cobra.ShellCompDirectiveNoFileComp))
}

// Set implements pflag.Value.
func (f *Format) Set(value string) error {
	if Format(value) != JSON && Format(value) != YAML {
		return errors.New("the formats are json and yaml")
	}
	*f = Format(value)
	return nil
}

// String implements pflag.Value.
func (f Format) String() string { return string(f) }

// Type implements pflag.Value.
func (Format) Type() string { return "string" }

// IsStructured reports whether the output is for a program. The command must then write nothing else to stdout.
func (f Format) IsStructured() bool { return f == JSON || f == YAML }

// Print writes v as one YAML or JSON document. Both use the JSON field names.
func (f Format) Print(out io.Writer, v any) error {
	if f == YAML {
		text, err := yaml.Marshal(v)
		if err == nil {
			_, err = out.Write(text)
		}
		return err
	}
	encoder := json.NewEncoder(out)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	return encoder.Encode(v)
}

// PrintItem writes v as one item of a stream: a line of JSON, or a YAML document with its separator.
func (f Format) PrintItem(out io.Writer, v any) error {
	if f == YAML {
		_, err := io.WriteString(out, "---\n")
		return errors.Join(err, f.Print(out, v))
	}
	return json.NewEncoder(out).Encode(v)
}

// AddFileFlag registers -o for a command that writes a file. It rejects json and yaml, which are meant as formats.
func AddFileFlag(cmd *cobra.Command, file *string, usage string) {
	cmd.Flags().FuncP("output", "o", usage, func(value string) error {
		if new(Format).Set(value) == nil {
			return errors.New("this command writes a file, and -o is its name. For a file of this name, use ./" + value)
		}
		*file = value
		return nil
	})
}
