package docs

import (
	"bufio"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// Page is one Markdown file.
type Page struct {
	// Path is relative to the repository's root.
	Path, Text string
	Blocks     []Block
}

// Block is a fenced code block.
type Block struct {
	// Info is the info string after the opening fence, such as "sh run".
	Info string
	// Line is the 1-based line number of the block's first line of content.
	Line int
	// Text has the paths of this clone where the page has the addresses of a release.
	Text string
}

// IsShell reports whether the block contains shell commands.
func (b Block) IsShell() bool { return b.Info == "sh" || b.IsRunnable() }

// IsRunnable reports whether the block is marked "sh run", which means that a test must execute it.
func (b Block) IsRunnable() bool { return b.Info == "sh run" }

// LoadPages reads README.md, CONTRIBUTING.md and all pages in docs. root is the path of the repository.
func LoadPages(root string) ([]Page, error) {
	paths := []string{"README.md", "CONTRIBUTING.md"}
	for _, pattern := range []string{"docs/*.md", "docs/decisions/*.md"} {
		matches, err := filepath.Glob(filepath.Join(root, pattern))
		if err != nil {
			return nil, fmt.Errorf("glob %s: %w", pattern, err)
		}
		for _, f := range matches {
			paths = append(paths, strings.TrimPrefix(f, root+string(filepath.Separator)))
		}
	}
	var pages []Page
	for _, path := range paths {
		page, err := LoadPage(root, path)
		if err != nil {
			return nil, err
		}
		pages = append(pages, page)
	}
	return pages, nil
}

func parseBlocks(text string) []Block {
	var all []Block
	var current *Block
	lines := bufio.NewScanner(strings.NewReader(text))
	inComment := false
	for n := 1; lines.Scan(); n++ {
		if inComment = inComment && lines.Text() != "-->" || lines.Text() == "<!-- after release"; inComment { // See hack/prepare.
			continue
		}
		info, isDelimiter := strings.CutPrefix(strings.TrimLeft(lines.Text(), " "), "```") // Blocks inside lists are indented.
		switch {
		case isDelimiter && current == nil:
			current = &Block{Info: info, Line: n + 1}
		case isDelimiter:
			current.Text = useClone(current.Text)
			all = append(all, *current)
			current = nil
		case current != nil:
			current.Text += lines.Text() + "\n"
		}
	}
	return all
}

// Commands returns the shell blocks from a heading, such as "## Install", to the end of the page. It returns nil if
// the heading does not exist.
func (p Page) Commands(heading string) []string {
	_, rest, _ := strings.Cut(p.Text, "\n"+heading+"\n")
	var commands []string
	for _, block := range parseBlocks(rest) {
		if block.IsShell() {
			commands = append(commands, block.Text)
		}
	}
	return commands
}

// inlineCommandPattern matches a command between backticks.
var inlineCommandPattern = regexp.MustCompile("`((?:kubectl|helm|etcdctl) [^`]+)`")

// Section returns the part of the page from a heading, such as "## Install", to the next one of the second level.
func (p Page) Section(heading string) Page {
	_, rest, _ := strings.Cut(p.Text, "\n"+heading+"\n")
	text, _, _ := strings.Cut(rest, "\n## ")
	return Page{Path: p.Path, Text: text, Blocks: parseBlocks(text)}
}

// CommandLines returns each line of the shell blocks without its comment, and then the commands between backticks.
func (p Page) CommandLines() (commands []string) {
	for _, block := range p.Blocks {
		for line := range strings.Lines(strings.ReplaceAll(block.Text, "\\\n", "")) {
			if command, _, _ := strings.Cut(" "+line, " #"); block.IsShell() {
				commands = append(commands, strings.TrimSpace(command))
			}
		}
	}
	for _, match := range inlineCommandPattern.FindAllStringSubmatch(p.Text, -1) {
		commands = append(commands, useClone(match[1]))
	}
	return slices.DeleteFunc(commands, func(command string) bool { return command == "" })
}

// LoadPage reads the page with a path such as docs/install.md.
func LoadPage(root, path string) (Page, error) {
	text, err := os.ReadFile(filepath.Join(root, path))
	return Page{Path: path, Text: string(text), Blocks: parseBlocks(string(text))}, err
}
