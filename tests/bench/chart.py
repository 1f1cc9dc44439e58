# SPDX-License-Identifier: GPL-2.0
#
# Draws Documentation/false-alarms.svg: a small bar chart for each load and priority. It shows
# every load that ran with both priorities, and the detectors that share the setting 10 ms x 3.

DETECTORS = {"hb": "hb", "bird": "BIRD", "frr": "FRR", "kalived": "keepalived"}
LOADS = {"idle": "idle", "cfs": "busy processes", "udp": "UDP traffic",
         "fifo-all": "real-time loops"}
PRIORITIES = {False: "Rivals with an ordinary priority",
              True: "Rivals with a real-time priority above the load"}
TITLE = "False alarms per minute, at 10 ms x 3"
WIDTH, MARGIN, LEFT, COLUMN, LONGEST_BAR, TOP, ROW = 800, 24, 124, 165, 110, 52, 26
PANEL = 70 + ROW * len(DETECTORS)


def text(x, y, words, style=""):
    return f'<text x="{x}" y="{y}"{style and " " + style}>{words}</text>'


def bars(x, y, counts, most):
    yield f'<path d="M{x} {y}v{ROW * len(counts)}" stroke="#595959"/>'
    for row, count in enumerate(counts):
        length = max(2, round(LONGEST_BAR * count / most)) if count else 0
        if length:
            yield (f'<rect x="{x + 1}" y="{y + ROW * row + 4}" width="{length}" '
                   f'height="{ROW - 8}" fill="#d55e00"/>')
        yield text(x + length + 7, y + ROW * row + 19, f"{count:,}",
                   "" if count else 'fill="#0072b2" font-weight="bold"')


def draw(figures):
    counts = {(realtime, load): [figures.false_alarms(name, load, realtime) for name in DETECTORS]
              for realtime in PRIORITIES for load in LOADS}
    most = max(map(max, counts.values()))
    height = TOP + PANEL * len(PRIORITIES) + 10
    # An opaque background keeps the text readable in dark mode.
    shapes = [f"<title>{TITLE}</title>",
              f'<rect x="1" y="1" width="{WIDTH - 2}" height="{height - 2}" rx="10" '
              'fill="#ffffff" stroke="#8c8c8c"/>',
              text(MARGIN, 36, TITLE, 'font-size="21" font-weight="bold"')]
    for panel, (realtime, title) in enumerate(PRIORITIES.items()):
        y = TOP + PANEL * panel
        shapes.append(text(MARGIN, y + 24, title, 'font-weight="bold"'))
        shapes += [text(LEFT - 10, y + 79 + ROW * row, name, 'text-anchor="end"')
                   for row, name in enumerate(DETECTORS.values())]
        for column, (load, name) in enumerate(LOADS.items()):
            x = LEFT + COLUMN * column
            shapes += [text(x, y + 51, name, 'fill="#595959"'),
                       *bars(x, y + 60, counts[realtime, load], most)]
    return "\n".join((
        "<!-- SPDX-License-Identifier: GPL-2.0 -->",
        "<!-- tests/bench/report.py writes this file. -->",
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}" '
        f'width="{WIDTH}" height="{height}"',
        '     font-family="Helvetica, Arial, sans-serif" font-size="17" fill="#1a1a1a">',
        *(f"  {shape}" for shape in shapes), "</svg>\n"))
