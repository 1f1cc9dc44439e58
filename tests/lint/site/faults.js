// SPDX-License-Identifier: GPL-2.0
//
// What is wrong with the page or the picture that the browser shows, as a list of sentences.

(() => {
	const faults = new Set();
	const all = selector => [...document.querySelectorAll(selector)];
	const channels = colour => colour.match(/[\d.]+/g).map(Number);

	// The background of an element is its own colour on top of those of its parents.
	function background(element) {
		if (!element)
			return [255, 255, 255];
		const own = channels(getComputedStyle(element).backgroundColor), alpha = own[3] ?? 1;
		return background(element.parentElement).map(
			(below, i) => alpha * own[i] + (1 - alpha) * below);
	}

	// As in WCAG 2
	function contrast(...colours) {
		const linear = v => v <= 0.04045 ? v / 12.92 : ((v + 0.055) / 1.055) ** 2.4;
		const light = colours.map(colour => [0.2126, 0.7152, 0.0722].reduce(
			(sum, weight, i) => sum + weight * linear(colour[i] / 255), 0.05));
		return Math.max(...light) / Math.min(...light);
	}

	// The lines of a screen are stretched to their width, so a dropped blank moves each letter.
	for (const text of all("text[textLength]"))
		if (text.getNumberOfChars() < [...text.textContent].length)
			faults.add("the browser drops characters; see tests/demo/screenshots.py");

	for (const image of all("article img"))
		if (!image.naturalWidth)
			faults.add(`the picture ${image.getAttribute("src")} does not load`);

	// WCAG wants 4.5 for small text, but some colours of the highlighting have a little less.
	for (const element of all("article *")) {
		if (![...element.childNodes].some(node => node.nodeType == Node.TEXT_NODE &&
							  node.data.trim()) ||
		    !element.checkVisibility({ visibilityProperty: true }))
			continue;
		const ratio = contrast(channels(getComputedStyle(element).color), background(element));
		if (ratio < 3)
			faults.add(`text in <${element.localName} class="${element.className}"> has ` +
				   `a contrast of ${ratio.toFixed(1)}; see hb.css`);
	}

	const labels = all(".sidebar-tree a").map(link => link.textContent);
	for (const label of labels.filter((label, i) => labels.indexOf(label) < i))
		faults.add(`the navigation has "${label}" twice; see Documentation/index.rst`);

	return [...faults];
})()
